package io.oncefs.master.ratis;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lets one follower at a time be sent entries in batches, while the majority does without it: a
 * message and a sync cost it, and the leader, about the same for one entry as for ten. (Thrifty
 * replication: Moraru, Andersen and Kaminsky, "There is more consensus in egalitarian parliaments",
 * SOSP 2013, section 6.2.)
 *
 * <p>A follower is spare as long as entries are committed before it has them, which happens only
 * while they follow closely on each other. When another one fails nothing is committed without it
 * any more, so that costs two rests at most. One for all who send a leader's log; thread-safe.
 */
final class SpareFollower {
  /** What the thread that sends to a spare follower does between two messages. */
  interface Rest {
    void take() throws InterruptedException;
  }

  private final Rest rest;
  private final AtomicBoolean resting = new AtomicBoolean();

  SpareFollower(Rest rest) {
    this.rest = rest;
  }

  /**
   * Returns at once unless this follower is the spare one.
   *
   * @param committed the leader's commit index
   * @param held the last entry that the follower is known to have
   */
  void restIfSpare(long committed, long held) throws InterruptedException {
    if (committed > held && resting.compareAndSet(false, true)) {
      try {
        rest.take();
      } finally {
        resting.set(false);
      }
    }
  }
}
