package io.oncefs.wire.server;

import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that all connections together make a server hold, since a limit per connection
 * would not bound the total. Beyond the limit, it closes the large holder that has made no progress
 * for the longest time.
 */
final class MemoryLimiter {
  /**
   * Only holders with at least this fraction of the largest holding are closed. Smaller ones would
   * free little.
   */
  private static final int LARGE_SHARE = 4;

  private final long bytesMax;
  private final Set<? extends Holder> holders;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong changes = new AtomicLong();

  /** Records when a holder's memory use last changed. */
  static final class Progress {
    private volatile long lastChange;
  }

  /** One stream or connection. Its methods must be thread-safe. */
  interface Holder {
    long heldBytes();

    Progress progress();

    /** Closes it to free its memory. */
    void evict();
  }

  /**
   * @param holders a live view of all holders
   */
  MemoryLimiter(long bytesMax, Set<? extends Holder> holders) {
    this.bytesMax = bytesMax;
    this.holders = holders;
  }

  /**
   * Whether more than half of the limit is in use, so that holders should take only what they need.
   */
  boolean isScarce() {
    return bytes.get() > bytesMax / 2;
  }

  /**
   * Records a change of a holder's memory use. The caller must not hold its lock, because this may
   * close another holder.
   */
  void changed(Holder holder, long delta) {
    if (delta == 0) {
      return;
    }
    holder.progress().lastChange = changes.incrementAndGet();
    if (bytes.addAndGet(delta) > bytesMax && delta > 0) {
      long largest = holders.stream().mapToLong(Holder::heldBytes).max().orElse(0);
      holders.stream()
          .filter(each -> each.heldBytes() >= largest / LARGE_SHARE)
          .min(Comparator.comparingLong(each -> each.progress().lastChange))
          .ifPresent(Holder::evict);
    }
  }
}
