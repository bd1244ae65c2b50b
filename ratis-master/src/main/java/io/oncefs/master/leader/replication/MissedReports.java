package io.oncefs.master.leader.replication;

import io.oncefs.common.StoreId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Whose replicas may be damaged though nobody here knows: an earlier leader was told, or there was
 * no room to note it. A server says so again every minute; until then none of its replicas is known
 * to be good. One that has started since knows no more what it said, and is not waited for.
 */
final class MissedReports {
  /** That minute, and some time to find the leader. */
  private static final long SAID_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(75);

  private final Map<StoreId, Long> untilNanos = new HashMap<>();
  private long othersUntilNanos;

  /** What was said before went to others. */
  void begin(long nowNanos) {
    untilNanos.clear();
    othersUntilNanos = nowNanos + SAID_AGAIN_NANOS;
  }

  /** The server has started anew. */
  void started(StoreId store, long nowNanos) {
    untilNanos.put(store, nowNanos);
  }

  /** Something was said of a replica there and not noted. */
  void missed(StoreId store, long nowNanos) {
    untilNanos.put(store, nowNanos + SAID_AGAIN_NANOS);
  }

  /** Whether there may be something that will be said again. */
  boolean mayConcern(StoreId store, long nowNanos) {
    return nowNanos - untilNanos.getOrDefault(store, othersUntilNanos) < 0;
  }
}
