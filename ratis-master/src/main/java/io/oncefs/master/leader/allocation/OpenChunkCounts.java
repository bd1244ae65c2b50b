package io.oncefs.master.leader.allocation;

import io.oncefs.common.StoreId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the open chunks of each chunkserver. A negative count means that a removed chunk was never
 * counted.
 */
final class OpenChunkCounts {
  private final Map<StoreId, Integer> replicas = new HashMap<>();
  private final Map<StoreId, Integer> primaries = new HashMap<>();

  /**
   * Counts an open chunk on these stores, the primary first. The list is empty if the chunk never
   * started.
   */
  void add(List<StoreId> stores) {
    change(stores, 1);
  }

  void remove(List<StoreId> stores) {
    change(stores, -1);
  }

  private void change(List<StoreId> stores, int delta) {
    stores.forEach(store -> replicas.merge(store, delta, Integer::sum));
    stores.stream().limit(1).forEach(primary -> primaries.merge(primary, delta, Integer::sum));
  }

  int replicas(StoreId store) {
    return replicas.getOrDefault(store, 0);
  }

  int primaries(StoreId store) {
    return primaries.getOrDefault(store, 0);
  }
}
