package io.oncefs.master.policy;

import io.oncefs.common.StoreId;
import io.oncefs.master.model.row.ServerRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the heartbeats of chunkservers with this node's monotonic clock. It decides only when
 * something is attempted. The safety of logged commands does not depend on it.
 */
public final class Liveness {
  /**
   * A repeatedly suspected chunkserver is avoided for at most {@code freshNanos << STRIKES_MAX}.
   */
  private static final int STRIKES_MAX = 6;

  /** A chunkserver counts as warmed up this many leases after its start. */
  private static final int WARM_UP_LEASES = 6;

  private final long leaseNanos;
  private final long freshNanos;
  private final Map<StoreId, Received> heartbeats = new HashMap<>();
  private final Map<StoreId, Suspicion> suspicions = new HashMap<>();
  private final Map<StoreId, Long> startedNanos = new HashMap<>();
  private long listeningSinceNanos;
  private long lastTickNanos;
  private @Nullable StoreId unregistered;
  private long unregisteredNanos;

  /**
   * Starts with no chunkserver live and no lease expired.
   *
   * @param freshNanos a chunkserver that has been silent for longer gets no new replicas
   */
  public Liveness(long leaseNanos, long freshNanos, long nowNanos) {
    this.leaseNanos = leaseNanos;
    this.freshNanos = freshNanos;
    this.listeningSinceNanos = nowNanos;
    this.lastTickNanos = nowNanos;
  }

  /** Records the heartbeat of a registered chunkserver. */
  public void onHeartbeat(HeartbeatReport heartbeat, long nowNanos) {
    heartbeats.put(heartbeat.store(), new Received(heartbeat, nowNanos));
  }

  /** Records the heartbeat of an unregistered chunkserver. */
  public void onUnregisteredHeartbeat(StoreId store, long nowNanos) {
    unregistered = store;
    unregisteredNanos = nowNanos;
  }

  /**
   * Returns the last unregistered store that sent a heartbeat, or null if none did within one
   * lease.
   */
  public @Nullable StoreId unregistered(long nowNanos) {
    return nowNanos - unregisteredNanos <= leaseNanos ? unregistered : null;
  }

  /**
   * Suspects a chunkserver that failed to reply or delayed others. It gets no new replicas until it
   * sends a heartbeat and a backoff has passed. The backoff doubles each time.
   */
  public void suspect(StoreId store, long nowNanos) {
    Suspicion last = suspicions.get(store);
    int strikes = 0;
    if (last != null && nowNanos - last.sinceNanos <= freshNanos << (STRIKES_MAX + 1)) {
      strikes = isSuspect(store, nowNanos) ? last.strikes : Math.min(last.strikes + 1, STRIKES_MAX);
    }
    suspicions.put(store, new Suspicion(nowNanos, strikes));
  }

  /** Records the restart of a chunkserver, which clears any suspicion of it. */
  public void started(StoreId store, long nowNanos) {
    suspicions.remove(store);
    startedNanos.put(store, nowNanos);
  }

  /** Whether the chunkserver has run long enough to be warmed up, as far as this node knows. */
  public boolean isWarm(StoreId store, long nowNanos) {
    Long started = startedNanos.get(store);
    return started == null || nowNanos - started > leaseNanos * WARM_UP_LEASES;
  }

  private boolean isSuspect(StoreId store, long nowNanos) {
    Suspicion last = suspicions.get(store);
    if (last == null) {
      return false;
    }
    Received latest = heartbeats.get(store);
    return nowNanos - last.sinceNanos <= freshNanos << last.strikes
        || latest == null
        || latest.nanos - last.sinceNanos <= 0;
  }

  /**
   * Must be called regularly. A long gap means that this process was paused and heartbeats are
   * waiting unread, so all leases then restart.
   */
  public void tick(long nowNanos) {
    if (nowNanos - lastTickNanos > freshNanos) {
      listeningSinceNanos = nowNanos;
    }
    lastTickNanos = nowNanos;
  }

  /**
   * Whether this node has listened for a whole lease, so that every running chunkserver has sent a
   * heartbeat.
   */
  public boolean hasListened(long nowNanos) {
    return nowNanos - listeningSinceNanos > leaseNanos;
  }

  /** Whether the store sent no heartbeat for a whole lease while this node was listening. */
  public boolean isExpired(StoreId store, long nowNanos) {
    Received last = heartbeats.get(store);
    return hasListened(nowNanos) && (last == null || nowNanos - last.nanos > leaseNanos);
  }

  /** Returns how long the store has been silent while this node was listening. */
  public long silentNanos(StoreId store, long nowNanos) {
    Received last = heartbeats.get(store);
    long listened = nowNanos - listeningSinceNanos;
    return last == null ? listened : Math.min(listened, nowNanos - last.nanos);
  }

  /** Returns those of the stores whose leases have expired. */
  public Set<StoreId> expired(List<StoreId> stores, long nowNanos) {
    Set<StoreId> expired = new HashSet<>();
    for (StoreId store : stores) {
      if (isExpired(store, nowNanos)) {
        expired.add(store);
      }
    }
    return expired;
  }

  /** Whether the store has sent a heartbeat within one lease. */
  public boolean isLive(StoreId store, long nowNanos) {
    Received last = heartbeats.get(store);
    return last != null && nowNanos - last.nanos <= leaseNanos;
  }

  /** Whether the store's last heartbeat is so recent that it is most likely still running. */
  public boolean isFresh(StoreId store, long nowNanos) {
    Received last = heartbeats.get(store);
    return last != null && nowNanos - last.nanos <= freshNanos;
  }

  /** Whether the store has sent a heartbeat after this time. */
  boolean hasHeartbeatSince(StoreId store, long nanos) {
    Received last = heartbeats.get(store);
    return last != null && last.nanos - nanos > 0;
  }

  /**
   * Whether the chunkserver has a fresh heartbeat in its registered generation, and is not
   * suspected.
   */
  public boolean isTrusted(ServerRow server, long nowNanos) {
    Received last = heartbeats.get(server.store());
    return last != null
        && isFresh(server.store(), nowNanos)
        && last.heartbeat.generation().equals(server.generation())
        && !isSuspect(server.store(), nowNanos);
  }

  public @Nullable HeartbeatReport lastHeartbeat(StoreId store) {
    Received last = heartbeats.get(store);
    return last == null ? null : last.heartbeat;
  }

  /** Returns the milliseconds since the store's last heartbeat, or -1 if there was none. */
  public long ageMillis(StoreId store, long nowNanos) {
    Received last = heartbeats.get(store);
    return last == null ? -1 : (nowNanos - last.nanos) / 1_000_000;
  }

  private record Received(HeartbeatReport heartbeat, long nanos) {}

  private record Suspicion(long sinceNanos, int strikes) {}
}
