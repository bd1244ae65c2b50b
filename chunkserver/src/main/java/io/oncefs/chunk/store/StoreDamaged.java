package io.oncefs.chunk.store;

import io.oncefs.common.ChunkId;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when stored data is lost: it fails a checksum or a format check, or the device cannot read
 * it. Other chunks may be intact.
 */
public final class StoreDamaged extends StoreException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable ChunkId chunk;
  private final long offset;

  /**
   * Reports damage within one chunk.
   *
   * @param offset a byte offset in the chunk at or before the damage; 0 if the damage is not in the
   *     payload
   * @param what a description of the damage
   */
  public StoreDamaged(ChunkId chunk, long offset, String what, @Nullable Throwable cause) {
    super(chunk + " is damaged at or after offset " + offset + ": " + what, cause);
    this.chunk = chunk;
    this.offset = offset;
  }

  /** Reports damage that cannot be attributed to a chunk. */
  public StoreDamaged(String what, @Nullable Throwable cause) {
    super(what, cause);
    this.chunk = null;
    this.offset = 0;
  }

  /** Returns the damaged chunk, or null if it is unknown. */
  public @Nullable ChunkId chunk() {
    return chunk;
  }

  /** Returns a byte offset in the chunk at or before the damage, or 0 if none is known. */
  public long offset() {
    return offset;
  }
}
