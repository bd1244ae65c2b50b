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
  /** The rank of a server that is as good as any other without company. */
  long INDIFFERENT = Long.MAX_VALUE;

  /** The lower, the rather; lowest for the primary. */
  long rank(StoreId store);

  /** Lies wherever there is the least to do. */
  static PlacementAffinity none() {
    return store -> INDIFFERENT;
  }

  /**
   * With the other tails of this client, by rendezvous hashing (Thaler and Ravishankar, 1998):
   * nobody need know where these are, and clients are spread over all servers.
   */
  static PlacementAffinity of(Id128 client) {
    return store ->
        new SplittableRandom(client.low() ^ Long.rotateLeft(store.id().low(), 32)).nextLong() >>> 1;
  }

  /**
   * Where the chunk before it is. In the place of a server that is not there any more all that were
   * together get the same other one.
   *
   * @param places the primary first; at least one
   */
  static PlacementAffinity after(List<StoreId> places) {
    PlacementAffinity others = of(places.get(0).id());
    return store -> {
      int known = places.indexOf(store);
      return known >= 0 ? known : places.size() + others.rank(store) / 2;
    };
  }
}
