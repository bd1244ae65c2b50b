package io.oncefs.master.policy;

import io.oncefs.common.StoreId;
import io.oncefs.master.policy.RepairPolicy.Servers;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * How many more chunkservers, or how many more racks, a chunk can lose and still be read. Both are
 * -1 if it cannot be read now. Repair, balancing, health and the checks before a chunkserver stops
 * or leaves all decide by it, for replicated and for erasure-coded chunks.
 */
record Tolerance(int hosts, int racks) {
  /**
   * Returns the tolerance in the worst case, in which those with the most pieces are lost first.
   *
   * @param holders one store for each piece of the chunk, which is a replica or a fragment
   * @param needed the pieces that a read needs: one replica, or the data fragments of a code
   */
  static Tolerance of(List<StoreId> holders, int needed, Servers servers) {
    return new Tolerance(
        losses(sizes(holders, servers::chunkserver), needed),
        losses(sizes(holders, servers::rack), needed));
  }

  /** Counts the pieces in each failure domain. Unused entries are 0. */
  private static int[] sizes(List<StoreId> holders, Function<StoreId, String> domainOf) {
    List<String> domains = holders.stream().map(domainOf).toList();
    int[] sizes = new int[domains.size()];
    domains.forEach(each -> sizes[domains.indexOf(each)]++);
    return sizes;
  }

  /** Returns how many failure domains with these numbers of pieces can be lost. */
  static int losses(int[] sizes, int needed) {
    int[] ascending = sizes.clone();
    Arrays.sort(ascending);
    int left = Arrays.stream(ascending).sum();
    int losses = -1;
    for (int next = ascending.length - 1; left >= needed; next--) {
      left -= ascending[next];
      losses++;
    }
    return losses;
  }

  boolean isReadable() {
    return hosts >= 0;
  }
}
