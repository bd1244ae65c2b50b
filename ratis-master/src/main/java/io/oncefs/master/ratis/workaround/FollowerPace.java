package io.oncefs.master.ratis.workaround;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Batches the entries for a follower that the majority does not need. This is an optimization that
 * {@link GuardedLogAppender} applies, not a workaround. A message and a sync cost the follower and
 * the leader about the same for one entry as for ten. (Thrifty replication: Moraru, Andersen and
 * Kaminsky, "There is more consensus in egalitarian parliaments", SOSP 2013.)
 *
 * <p>A follower is <i>spare</i> while entries commit before it has them and no read is waiting on
 * it. That happens only when entries follow each other closely. Its sender then pauses between
 * messages. If another follower fails, nothing commits without this one, so the failure costs at
 * most two pauses.
 */
final class FollowerPace {
  private final Semaphore resting;
  private final long restNanos;
  private final Semaphore woken = new Semaphore(0);

  /** Up to this entry the follower is waited for. */
  private volatile long awaited = -1;

  /** When the sender last came by; known to it alone. */
  private long committedBefore = Long.MAX_VALUE;

  private long toldAgain = -1;

  /**
   * @param resting one permit for all followers of a leader: two that are ahead of each other in
   *     turn would both rest
   */
  FollowerPace(Semaphore resting, Duration rest) {
    this.resting = resting;
    this.restNanos = rest.toNanos();
  }

  /**
   * For the sender, between two messages; returns at once unless the follower is spare.
   *
   * @param committed the leader's commit index
   * @param held the last entry that the follower is known to have
   */
  void restIfSpare(long committed, long held) throws InterruptedException {
    woken.drainPermits();
    boolean spare = committed > Math.max(committedBefore, held) && held >= awaited;
    committedBefore = committed;
    if (spare && resting.tryAcquire()) {
      try {
        var unused = woken.tryAcquire(restNanos, TimeUnit.NANOSECONDS);
      } finally {
        resting.release();
      }
    }
  }

  /**
   * For the sender: whether the follower is to hear the commit index once more. If it heard it
   * before it had the entry that a reader waits for, that one would wait for the next heartbeat.
   *
   * @param known the follower's commit index
   */
  boolean isToBeToldAgain(long held, long known) {
    long index = awaited;
    if (index <= toldAgain || held < index) {
      return false;
    }
    toldAgain = index;
    return known < index;
  }

  /** A reader at the follower waits for this entry: no rest until it is there. On any thread. */
  void hurry(long index) {
    awaited = index;
    woken.release();
  }
}
