package io.oncefs.storage.rocksdb.format;

import java.util.concurrent.LinkedBlockingDeque;

/**
 * Pools a few {@link Scratch} objects. The most recently used one is taken first, because it is
 * likely to be in the CPU cache.
 */
public final class ScratchPool {
  private static final int POOLED_MAX = 32;

  private final LinkedBlockingDeque<Scratch> idle = new LinkedBlockingDeque<>(POOLED_MAX);

  public Scratch take() {
    Scratch pooled = idle.pollFirst();
    return pooled != null ? pooled : new Scratch();
  }

  /** Returns a scratch to the pool, or discards it if the pool is full. */
  public void giveBack(Scratch scratch) {
    boolean pooled = idle.offerFirst(scratch);
    assert pooled || idle.remainingCapacity() == 0;
  }
}
