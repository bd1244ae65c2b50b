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
  /** Of what the one with most holds: to cut off who has less would free little. */
  private static final int MUCH_SHARE = 4;

  private final long bytesMax;
  private final Set<? extends Holder> holders;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong changes = new AtomicLong();

  /** Tells when a holder's memory changed last. */
  static final class Movement {
    private volatile long change;
  }

  /** One stream or connection. Any thread may ask it. */
  interface Holder {
    long heldBytes();

    Movement movement();

    /** Ends it for the sake of others. */
    void cutOff();
  }

  /**
   * @param holders all that there are, at any time
   */
  MemoryLimiter(long bytesMax, Set<? extends Holder> holders) {
    this.bytesMax = bytesMax;
    this.holders = holders;
  }

  /** Whether it is time to make somebody hold no more than it must. */
  boolean isScarce() {
    return bytes.get() > bytesMax / 2;
  }

  /**
   * One of them holds so much more, or less. Not to be called with its lock: another one may be cut
   * off in here.
   */
  void changed(Holder holder, long by) {
    if (by == 0) {
      return;
    }
    holder.movement().change = changes.incrementAndGet();
    if (bytes.addAndGet(by) > bytesMax && by > 0) {
      long most = holders.stream().mapToLong(Holder::heldBytes).max().orElse(0);
      holders.stream()
          .filter(each -> each.heldBytes() >= most / MUCH_SHARE)
          .min(Comparator.comparingLong(each -> each.movement().change))
          .ifPresent(Holder::cutOff);
    }
  }
}
