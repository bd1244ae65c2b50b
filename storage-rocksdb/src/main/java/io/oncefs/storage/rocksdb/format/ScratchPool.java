package io.oncefs.storage.rocksdb.format;

import java.util.concurrent.LinkedBlockingDeque;

/**
 * Keeps a few {@link Scratch}es for whoever comes next. The one that was used last is taken first:
 * it is in a processor's cache, and only as many grow as are needed at once.
 */
public final class ScratchPool {
  private static final int KEPT_MAX = 32;

  private final LinkedBlockingDeque<Scratch> idle = new LinkedBlockingDeque<>(KEPT_MAX);

  public Scratch take() {
    Scratch kept = idle.pollFirst();
    return kept != null ? kept : new Scratch();
  }

  /** More than are kept are left to the collector. */
  public void giveBack(Scratch scratch) {
    boolean kept = idle.offerFirst(scratch);
    assert kept || idle.remainingCapacity() == 0;
  }
}
