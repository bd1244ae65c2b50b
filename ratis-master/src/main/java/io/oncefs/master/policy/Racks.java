package io.oncefs.master.policy;

import io.oncefs.common.StoreId;
import io.oncefs.master.policy.RepairPolicy.Servers;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares the racks of a chunk with the best placement that the cluster's racks allow. */
final class Racks {
  private final Servers servers;

  /** The number of chunkservers in each rack. */
  private final int[] hosts;

  /** Whether a rack can hold several pieces of a chunk, while another one exists. */
  private final boolean matter;

  /** The best tolerance, by the number of pieces and the number that a read needs. */
  private final Map<List<Integer>, Integer> best = new HashMap<>();

  /** How well the pieces of a chunk are spread over racks. */
  enum Spread {
    /** No other placement survives more racks. */
    GOOD,
    /** Another placement would survive the loss of more racks. */
    CROWDED,
    /** No placement survives the loss of a rack, although replicas would. */
    TOO_FEW_RACKS
  }

  /**
   * @param stores those that may hold pieces
   */
  Racks(Collection<StoreId> stores, Servers servers) {
    Map<String, Set<String>> chunkservers = new HashMap<>();
    for (StoreId each : stores) {
      chunkservers
          .computeIfAbsent(servers.rack(each), rack -> new HashSet<>())
          .add(servers.chunkserver(each));
    }
    chunkservers.remove(RepairPolicy.UNKNOWN_RACK);
    this.servers = servers;
    this.hosts = chunkservers.values().stream().mapToInt(Set::size).toArray();
    this.matter = hosts.length > 1 && Arrays.stream(hosts).anyMatch(each -> each > 1);
  }

  /** Judges the pieces on healthy chunkservers. */
  Spread spreadOf(Redundancy pieces) {
    List<StoreId> holders = matter ? pieces.healthyHolders(servers) : List.of();
    if (holders.size() < pieces.needed()
        || holders.stream().map(servers::rack).anyMatch(RepairPolicy.UNKNOWN_RACK::equals)) {
      return Spread.GOOD;
    }
    int tolerated = Tolerance.of(holders, pieces.needed(), servers).racks();
    if (tolerated < best(Math.min(holders.size(), pieces.goal()), pieces.needed())) {
      return Spread.CROWDED;
    }
    return pieces.hostsAtGoal() > 0 && tolerated == 0 && best(pieces.goal(), pieces.needed()) <= 0
        ? Spread.TOO_FEW_RACKS
        : Spread.GOOD;
  }

  /** Returns how many racks these pieces could lose if they were spread evenly. */
  private int best(int pieces, int needed) {
    return best.computeIfAbsent(
        List.of(pieces, needed), key -> Tolerance.losses(spreadEvenly(pieces), needed));
  }

  /** Returns the pieces in each rack. No chunkserver gets two. */
  private int[] spreadEvenly(int pieces) {
    int[] sizes = new int[hosts.length];
    int left = pieces;
    for (int round = 0; round < pieces; round++) {
      for (int rack = 0; rack < hosts.length && left > 0; rack++) {
        if (hosts[rack] > round) {
          sizes[rack]++;
          left--;
        }
      }
    }
    return sizes;
  }
}
