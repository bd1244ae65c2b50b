package io.oncefs.ops.daemon;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.ops.http.view.ReadinessCheck;

/** Whether a chunkserver's disk can be written to. */
final class DiskCheck {
  private static final String NAME = "disk";

  /** A write that takes longer is not merely slow. */
  private static final long STORING_MILLIS_MAX = 10_000;

  private DiskCheck() {}

  /** Says how full a store is. */
  interface Space {
    ChunkStore.Usage usage() throws StoreException;
  }

  /**
   * Looks at one moment.
   *
   * @param storingMillis for how long the disk has not answered a write
   * @param space is not asked while the disk hangs: it could, too
   */
  static ReadinessCheck of(long storingMillis, Space space) {
    if (storingMillis > STORING_MILLIS_MAX) {
      return new ReadinessCheck(
          NAME, false, "a write has been pending for " + storingMillis + " ms");
    }
    try {
      long free = space.usage().freeBytes();
      return new ReadinessCheck(
          NAME,
          free > 0,
          free > 0
              ? free + " bytes free"
              : "full, except for oncefs.chunkserver.reserve: free some disk space");
    } catch (StoreException failed) {
      return new ReadinessCheck(NAME, false, String.valueOf(failed.getMessage()));
    }
  }
}
