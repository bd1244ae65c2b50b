package io.oncefs.master.model.row;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileStatus.Access;
import org.jspecify.annotations.Nullable;

/**
 * Stores a file or directory.
 *
 * @param parent its directory; null for the root, for a staged file, and for the top of a deleted
 *     tree
 * @param options unused for a directory
 * @param sealedLength the length without the open tail
 * @param chunks the number of extents, including an open tail
 * @param lastChunk the last chunk that was appended to; null if there is none
 * @param tailBytes the capacity of {@code lastChunk} if it is open; otherwise 0
 * @param below an upper bound on the paths below a directory
 */
public record FileRow(
    FileId id,
    @Nullable FileId parent,
    String name,
    boolean directory,
    long createdMillis,
    long modifiedMillis,
    FileOptions options,
    long sealedLength,
    long chunks,
    @Nullable ChunkId lastChunk,
    long tailBytes,
    MaxSubtreePath below,
    FileEdits edits) {
  /** The id of the root directory, which always exists. */
  public static final FileId ROOT = new FileId(1);

  /** Returns the row of a new, empty file or directory. */
  public static FileRow empty(
      FileId id,
      @Nullable FileId parent,
      String name,
      boolean directory,
      FileOptions options,
      long nowMillis) {
    return new FileRow(
        id,
        parent,
        name,
        directory,
        nowMillis,
        nowMillis,
        options,
        0,
        0,
        null,
        0,
        MaxSubtreePath.NONE,
        FileEdits.NONE);
  }

  public FileRow modified(long nowMillis) {
    return new FileRow(
        id,
        parent,
        name,
        directory,
        createdMillis,
        nowMillis,
        options,
        sealedLength,
        chunks,
        lastChunk,
        tailBytes,
        below,
        edits);
  }

  public FileRow moved(@Nullable FileId newParent, String newName) {
    return new FileRow(
        id,
        newParent,
        newName,
        directory,
        createdMillis,
        modifiedMillis,
        options,
        sealedLength,
        chunks,
        lastChunk,
        tailBytes,
        below,
        edits);
  }

  public FileRow withSubtreeBound(MaxSubtreePath newBelow) {
    return new FileRow(
        id,
        parent,
        name,
        directory,
        createdMillis,
        modifiedMillis,
        options,
        sealedLength,
        chunks,
        lastChunk,
        tailBytes,
        newBelow,
        edits);
  }

  /** Returns this row with a new open tail. */
  public FileRow extended(ChunkId tail, long capacity) {
    return new FileRow(
        id,
        parent,
        name,
        directory,
        createdMillis,
        modifiedMillis,
        options,
        sealedLength,
        chunks + 1,
        tail,
        capacity,
        below,
        edits);
  }

  /** Returns this row with its tail sealed. */
  public FileRow sealed(long length, long nowMillis) {
    return new FileRow(
        id,
        parent,
        name,
        directory,
        createdMillis,
        nowMillis,
        options,
        length,
        chunks,
        lastChunk,
        0,
        below,
        edits);
  }

  /** Returns this row without its tail, as if the tail had never been opened. */
  public FileRow withoutTail(@Nullable ChunkId newLast) {
    return new FileRow(
        id,
        parent,
        name,
        directory,
        createdMillis,
        modifiedMillis,
        options,
        sealedLength,
        chunks - 1,
        newLast,
        0,
        below,
        edits);
  }

  /** Returns this row, which has no open tail, with another chunk that holds its writer table. */
  public FileRow withLastChunk(@Nullable ChunkId sealed) {
    return new FileRow(
        id,
        parent,
        name,
        directory,
        createdMillis,
        modifiedMillis,
        options,
        sealedLength,
        chunks,
        sealed,
        0,
        below,
        edits);
  }

  /**
   * Returns this row with another list of extents, which holds no open tail unless the old one did.
   */
  public FileRow withExtents(long length, long count) {
    return new FileRow(
        id,
        parent,
        name,
        directory,
        createdMillis,
        modifiedMillis,
        options,
        length,
        count,
        lastChunk,
        tailBytes,
        below,
        edits);
  }

  public FileRow with(FileEdits newEdits) {
    return new FileRow(
        id,
        parent,
        name,
        directory,
        createdMillis,
        modifiedMillis,
        options,
        sealedLength,
        chunks,
        lastChunk,
        tailBytes,
        below,
        newEdits);
  }

  public FileRow with(FileOptions newOptions) {
    return new FileRow(
        id,
        parent,
        name,
        directory,
        createdMillis,
        modifiedMillis,
        newOptions,
        sealedLength,
        chunks,
        lastChunk,
        tailBytes,
        below,
        edits);
  }

  /** Whether {@code lastChunk} is open. */
  public boolean openTail() {
    return tailBytes > 0;
  }

  /** Returns the open tail, or null if there is none. */
  public @Nullable ChunkId tail() {
    return openTail() ? lastChunk : null;
  }

  /**
   * Returns the bytes that count against a quota: the readable ones, and the capacity of an open
   * tail.
   */
  public long chargedBytes() {
    return sealedLength - edits.firstOffset() + tailBytes;
  }

  public boolean isInSnapshot() {
    return edits.access() == Access.SNAPSHOT;
  }
}
