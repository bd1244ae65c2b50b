package io.oncefs.master.service;

import io.oncefs.common.StoreId;
import io.oncefs.master.model.ServerRow;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest.RegisterServer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a chunkserver that has moved from a second one that runs on a copy of its
 * directory. A moved chunkserver is silent at its old address. Without this check, a copy would be
 * taken for the original, which may have acknowledged more data since the copy was made.
 */
final class DuplicateStoreDetector {
  /** What a server has sent before it ended is here by then. */
  private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final long leaseNanos;

  /** When the registered start of each was heard of last. */
  private final Map<StoreId, Long> heardNanos = new HashMap<>();

  private final Map<StoreId, Asking> askings = new HashMap<>();

  /** A start that comes from another address, and has asked from then until then. */
  private record Asking(long firstNanos, long lastNanos) {}

  DuplicateStoreDetector(long leaseMillis) {
    this.leaseNanos = TimeUnit.MILLISECONDS.toNanos(leaseMillis);
  }

  /** The start that is registered has sent a heartbeat. */
  void heard(StoreId store, long nowNanos) {
    heardNanos.put(store, nowNanos);
  }

  /**
   * Why this start is not registered now; null if it may be.
   *
   * @param known the last one that was
   */
  @Nullable Failed refusal(ServerRow known, RegisterServer request, long nowNanos) {
    StoreId store = known.store();
    Long heard = heardNanos.get(store);
    if (heard == null
        || nowNanos - heard > leaseNanos
        || known.address().equals(request.address())
        || known.generation().compareTo(request.generation()) >= 0) {
      askings.remove(store);
      return null;
    }
    Asking before = askings.get(store);
    long first =
        before != null && nowNanos - before.lastNanos <= LATE_NANOS ? before.firstNanos : nowNanos;
    if (heard - first <= LATE_NANOS) {
      askings.put(store, new Asking(first, nowNanos));
      return new Failed(
          Code.UNAVAILABLE,
          "store " + store + " recently sent a heartbeat from " + known.address());
    }
    askings.remove(store);
    return new Failed(
        Code.INVALID,
        "store "
            + store
            + " runs at "
            + known.address()
            + ", so the directory of the server at "
            + request.address()
            + " is a copy: remove it and format an empty one with `oncefs format chunkserver"
            + " --cluster ID --dir DIR`; or stop the other server first, if that is the copy");
  }
}
