package io.oncefs.master.policy;

import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Names the chunkservers to prefer for a new tail over the least loaded ones. The cost of small
 * appends to several files is mostly messages and syncs, which tails on the same chunkservers
 * share.
 */
@FunctionalInterface
public interface PlacementAffinity {
  /** The rank of a chunkserver for which there is no preference. */
  long INDIFFERENT = Long.MAX_VALUE;

  /**
   * Returns a store's rank. Lower ranks are preferred, and the lowest is preferred as the primary.
   */
  long rank(StoreId store);

  /** Returns no preference, so that the least loaded chunkservers are chosen. */
  static PlacementAffinity none() {
    return store -> INDIFFERENT;
  }

  /**
   * Keeps the tails of one client together, by rendezvous hashing (Thaler and Ravishankar, 1998).
   * That needs no record of where they are, and spreads clients over all chunkservers.
   */
  static PlacementAffinity of(Id128 client) {
    return store ->
        new SplittableRandom(client.low() ^ Long.rotateLeft(store.id().low(), 32)).nextLong() >>> 1;
  }

  /**
   * Prefers the chunkservers of the preceding chunk. If one is unavailable, all tails that shared a
   * primary get the same replacement.
   *
   * @param stores the stores of that chunk, the primary first; at least one
   */
  static PlacementAffinity after(List<StoreId> stores) {
    PlacementAffinity others = of(stores.get(0).id());
    return store -> {
      int index = stores.indexOf(store);
      return index >= 0 ? index : stores.size() + others.rank(store) / 2;
    };
  }
}
