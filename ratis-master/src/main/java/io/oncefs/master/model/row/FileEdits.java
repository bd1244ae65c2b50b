package io.oncefs.master.model.row;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FileLayout.Truncations;
import io.oncefs.protocol.file.FileStatus.Access;
import org.jspecify.annotations.Nullable;

/**
 * Records what was done to a file besides appending. Master format 1 has none of it.
 *
 * @param firstOffset the first readable offset
 * @param pinned the last sealed chunk that was appended to, if it has left the file's extents. The
 *     file still refers to it, because the next tail inherits its writer table. A file in a
 *     snapshot pins it if none of its extents has that table.
 * @param borrows whether the file has had extents that were appended to another file
 * @param reinstatedLength see {@link FileLayout#reinstatedLength}. In a snapshot it is 0 if the
 *     writer tables of the file's chunks are not its own, as in a clone.
 */
public record FileEdits(
    long firstOffset,
    Truncations truncations,
    @Nullable ChunkId pinned,
    boolean borrows,
    Access access,
    long reinstatedLength) {
  public static final FileEdits NONE =
      new FileEdits(0, Truncations.NONE, null, false, Access.WRITABLE, FileLayout.NOT_REINSTATED);

  /** Whether a client must understand extents to use the file. */
  public boolean isRearranged() {
    return borrows || truncations.count() > 0;
  }

  public FileEdits trimmedTo(long offset) {
    return new FileEdits(offset, truncations, pinned, borrows, access, reinstatedLength);
  }

  public FileEdits truncatedTo(long length) {
    return new FileEdits(
        firstOffset,
        truncations.then(length),
        pinned,
        borrows,
        access,
        Math.min(reinstatedLength, length));
  }

  public FileEdits pinning(@Nullable ChunkId chunk) {
    return new FileEdits(firstOffset, truncations, chunk, borrows, access, reinstatedLength);
  }

  public FileEdits borrowing() {
    return new FileEdits(firstOffset, truncations, pinned, true, access, reinstatedLength);
  }

  public FileEdits with(Access newAccess) {
    return new FileEdits(firstOffset, truncations, pinned, borrows, newAccess, reinstatedLength);
  }

  public FileEdits with(Truncations cuts) {
    return new FileEdits(firstOffset, cuts, pinned, borrows, access, reinstatedLength);
  }

  public FileEdits reinstatedUpTo(long length) {
    return new FileEdits(firstOffset, truncations, pinned, borrows, access, length);
  }

  /** For a file in a snapshot, whose chunks have only the writers of other files. */
  public FileEdits withoutWriters() {
    return reinstatedUpTo(0);
  }

  public boolean isWithoutWriters() {
    return access == Access.SNAPSHOT && reinstatedLength == 0;
  }

  /** For a file in a snapshot, whose writers are in this chunk, or else in its newest extent. */
  public FileEdits keepingWriters(@Nullable ChunkId chunk) {
    return pinning(chunk).reinstatedUpTo(FileLayout.NOT_REINSTATED);
  }
}
