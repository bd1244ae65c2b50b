package io.oncefs.client.session.read;

import io.oncefs.common.StoreId;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers which chunkservers recently failed or were slow, so that readers try them last.
 * Thread-safe.
 */
public final class ReplicaHealth {
  private static final long PENALTY_NANOS = 5_000_000_000L;
  private static final int STORES_MAX = 1_024;

  private final Clock clock;
  private final Map<StoreId, Long> failedNanos = new ConcurrentHashMap<>();

  /** The servers that have sent no reply since a hedged request was answered before theirs. */
  private final Set<StoreId> overtaken = ConcurrentHashMap.newKeySet();

  public ReplicaHealth(Clock clock) {
    this.clock = clock;
  }

  void failed(StoreId store) {
    long now = clock.nanos();
    if (failedNanos.size() >= STORES_MAX) {
      failedNanos.values().removeIf(failed -> now - failed >= PENALTY_NANOS);
    }
    if (failedNanos.size() < STORES_MAX) {
      failedNanos.put(store, now);
    }
  }

  void onOvertaken(StoreId store) {
    if (overtaken.size() >= STORES_MAX) {
      overtaken.clear();
    }
    overtaken.add(store);
  }

  void onReply(StoreId store) {
    if (!overtaken.isEmpty()) {
      overtaken.remove(store);
    }
  }

  boolean isOvertaken(StoreId store) {
    return overtaken.contains(store);
  }

  /** Notes that the server was the first to answer a read correctly. */
  void onSuccess(StoreId store) {
    if (!failedNanos.isEmpty()) {
      failedNanos.remove(store);
    }
  }

  /** Orders the replicas round-robin from the preferred one, with the recently failed ones last. */
  List<ReplicaLocation> inOrder(List<ReplicaLocation> replicas, int preferred) {
    List<ReplicaLocation> good = new ArrayList<>(replicas.size());
    List<ReplicaLocation> bad = new ArrayList<>(0);
    for (int i = 0; i < replicas.size(); i++) {
      ReplicaLocation each = replicas.get(Math.floorMod(preferred + i, replicas.size()));
      (failedRecently(each.store()) ? bad : good).add(each);
    }
    good.addAll(bad);
    return good;
  }

  private boolean failedRecently(StoreId store) {
    Long failed = failedNanos.isEmpty() ? null : failedNanos.get(store);
    return failed != null && clock.nanos() - failed < PENALTY_NANOS;
  }
}
