package io.oncefs.master.leader.replication;

import io.oncefs.common.StoreId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the chunkservers whose damage reports this leader may have missed, because they went to an
 * earlier leader or the queue was full. A chunkserver repeats its reports every minute, and until
 * then none of its replicas is known to be good. A restarted chunkserver has forgotten its reports,
 * so it is not waited for.
 */
final class MissedReports {
  /** One report interval, plus time to find the leader. */
  private static final long REPEAT_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(75);

  private final Map<StoreId, Long> untilNanos = new HashMap<>();
  private long defaultUntilNanos;

  /** Starts a term. All earlier reports went to other leaders. */
  void begin(long nowNanos) {
    untilNanos.clear();
    defaultUntilNanos = nowNanos + REPEAT_WINDOW_NANOS;
  }

  /** Records that a chunkserver has restarted. */
  void started(StoreId store, long nowNanos) {
    untilNanos.put(store, nowNanos);
  }

  /** Records that a report about a replica on this store was dropped. */
  void missed(StoreId store, long nowNanos) {
    untilNanos.put(store, nowNanos + REPEAT_WINDOW_NANOS);
  }

  /** Whether a missed report about this store may still be repeated. */
  boolean mayHaveMissed(StoreId store, long nowNanos) {
    return nowNanos - untilNanos.getOrDefault(store, defaultUntilNanos) < 0;
  }
}
