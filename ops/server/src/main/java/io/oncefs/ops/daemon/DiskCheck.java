package io.oncefs.ops.daemon;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.ops.http.view.ReadinessCheck;

/** Checks whether a chunkserver's disk is writable. */
final class DiskCheck {
  private static final String NAME = "disk";

  /** A write that takes longer means that the disk hangs. */
  private static final long STORING_MILLIS_MAX = 10_000;

  private DiskCheck() {}

  /** Reports how full a store is. */
  interface Space {
    ChunkStore.Usage usage() throws StoreException;
  }

  /**
   * Checks the disk now.
   *
   * @param storingMillis how long the current write has been pending
   * @param space is not called while the disk hangs, because it could hang too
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
