package io.oncefs.master.leader;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.StoreId;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits how often a file's tail is sealed because a reader could not read a replica. The reader
 * itself may be faulty, and would then report every following tail too. With the limit, the file's
 * writers wait for such a seal only occasionally.
 */
final class DamageSealLimiter {
  static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int REMEMBERED_MAX = 1_000;

  private final Map<FileId, Long> sealedNanos = new HashMap<>();

  /** Replicas of open chunks that were reported as unreadable. */
  private final Map<ChunkId, Set<StoreId>> unreadable = new HashMap<>();

  /**
   * Whether the file's tail may be sealed for damage now. If so, further such seals are refused for
   * a minute.
   */
  boolean tryAcquire(FileId file, long nowNanos) {
    sealedNanos.values().removeIf(each -> nowNanos - each >= PAUSE_NANOS);
    return sealedNanos.putIfAbsent(file, nowNanos) == null;
  }

  /**
   * Remembers to verify a replica once its chunk is sealed. If too many are remembered, it is left
   * to the scrub.
   */
  void remember(ChunkId chunk, StoreId store) {
    if (unreadable.size() < REMEMBERED_MAX || unreadable.containsKey(chunk)) {
      unreadable.computeIfAbsent(chunk, each -> new LinkedHashSet<>()).add(store);
    }
  }

  Set<StoreId> takeRemembered(ChunkId chunk) {
    Set<StoreId> stores = unreadable.remove(chunk);
    return stores == null ? Set.of() : stores;
  }
}
