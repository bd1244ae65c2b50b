package io.oncefs.master.model;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.protocol.FileOptions;
import io.oncefs.protocol.FileStatus.Access;
import org.jspecify.annotations.Nullable;

/**
 * A file or directory, by id.
 *
 * @param parent the directory it lies in; null for the root, and for what was cut off the tree by a
 *     delete and waits to be cleared away
 * @param options meaningless for a directory
 * @param sealedLength the length without the open tail
 * @param chunks the number of extents, including an open tail
 * @param lastChunk the last chunk that was appended to; null if there is none
 * @param openTail whether that one is open
 * @param below how far the tree below a directory goes on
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
    boolean openTail,
    MaxSubtreePath below,
    FileEdits edits) {
  /** The directory that has always been there. */
  public static final FileId ROOT = new FileId(1);

  /** A fresh, empty one. */
  public static FileRow fresh(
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
        false,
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
        openTail,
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
        openTail,
        below,
        edits);
  }

  public FileRow reaching(MaxSubtreePath newBelow) {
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
        openTail,
        newBelow,
        edits);
  }

  /** With a new open tail. */
  public FileRow extended(ChunkId tail) {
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
        true,
        below,
        edits);
  }

  /** With the tail sealed and part of the file for good. */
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
        false,
        below,
        edits);
  }

  /** With the tail taken out again, as if it had never been. */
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
        false,
        below,
        edits);
  }

  /** With another list of extents, which holds no open tail unless the old one did. */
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
        openTail,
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
        openTail,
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
        openTail,
        below,
        edits);
  }

  /** Returns the open tail, or null if there is none. */
  public @Nullable ChunkId tail() {
    return openTail ? lastChunk : null;
  }

  /**
   * Returns the bytes that count against a quota: the readable ones, and the capacity of an open
   * tail.
   */
  public long chargedBytes() {
    return sealedLength - edits.firstOffset() + (openTail ? options.chunkBytes() : 0);
  }

  public boolean isInSnapshot() {
    return edits.access() == Access.SNAPSHOT;
  }
}
