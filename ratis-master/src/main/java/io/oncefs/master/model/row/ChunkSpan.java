package io.oncefs.master.model.row;

/** The bytes of a chunk that one extent of a file uses. */
public record ChunkSpan(long offset, long length) {
  /**
   * All bytes of the chunk, however many it gets, in the file and at the offset where they were
   * appended.
   */
  public static final ChunkSpan WHOLE = new ChunkSpan(0, -1);
}
