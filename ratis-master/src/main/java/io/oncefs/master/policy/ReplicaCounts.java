package io.oncefs.master.policy;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Replica;
import io.oncefs.master.policy.RepairPolicy.ServerState;
import io.oncefs.master.policy.RepairPolicy.Servers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts the chunks that depend on each chunkserver, during one pass over all chunks. */
public final class ReplicaCounts {
  /** The most chunks that {@link #nowhereElse} lists for a store. */
  public static final int NAMED_MAX = 10;

  private final Map<StoreId, Long> depending = new HashMap<>();
  private final Map<StoreId, List<ChunkId>> nowhereElse = new HashMap<>();
  private final Set<StoreId> readable = new HashSet<>();

  /** Records which chunkservers are readable during the current step of the pass. */
  void recordStates(Map<StoreId, ServerState> states) {
    states.forEach(
        (store, state) -> {
          if (isReadable(state)) {
            readable.add(store);
          }
        });
  }

  /** Counts one chunk. */
  void add(ChunkRow row, int minimum, Servers servers) {
    List<StoreId> stores = row.replicas().stream().map(Replica::store).toList();
    for (StoreId each : stores) {
      if (dependsOn(row, each, stores, minimum, servers)) {
        depending.merge(each, 1L, Long::sum);
      }
    }
  }

  /**
   * Records the stores that hold the only readable replica of a chunk whose file can still be read.
   */
  void addReadable(ChunkRow row, Servers servers) {
    List<StoreId> stores = row.replicas().stream().map(Replica::store).toList();
    for (StoreId each : stores) {
      boolean counts = row.isOpen() || row.isValid(each);
      if (counts && stores.stream().noneMatch(other -> isElsewhere(row, each, other, servers))) {
        List<ChunkId> examples = nowhereElse.computeIfAbsent(each, one -> new ArrayList<>());
        if (examples.size() < NAMED_MAX) {
          examples.add(row.id());
        }
      }
    }
  }

  /**
   * Whether a chunk depends on a store. A sealed chunk depends on one in maintenance only while it
   * has too few other replicas.
   */
  private static boolean dependsOn(
      ChunkRow row, StoreId store, List<StoreId> stores, int minimum, Servers servers) {
    ServerState state = servers.state(store);
    boolean inMaintenance =
        state == ServerState.MAINTENANCE || state == ServerState.MAINTENANCE_OFFLINE;
    return !inMaintenance
        || row.isOpen()
        || stores.stream()
                .filter(each -> row.isValid(each) && servers.state(each) == ServerState.HEALTHY)
                .map(servers::chunkserver)
                .distinct()
                .count()
            < minimum;
  }

  /** Whether {@code other} is another store with a readable replica. */
  private static boolean isElsewhere(ChunkRow row, StoreId store, StoreId other, Servers servers) {
    return !other.equals(store)
        && (row.isOpen() || row.isValid(other))
        && isReadable(servers.state(other));
  }

  /** Whether replicas on a chunkserver in this state can be read now. */
  static boolean isReadable(ServerState state) {
    return state == ServerState.HEALTHY
        || state == ServerState.DECOMMISSIONING
        || state == ServerState.MAINTENANCE;
  }

  /** Returns how many chunks depend on this store. */
  public long depending(StoreId store) {
    return depending.getOrDefault(store, 0L);
  }

  /**
   * Returns the stores that counted as readable at any time during the pass. The result of {@link
   * #nowhereElse} holds only while all of them still are.
   */
  public Set<StoreId> readable() {
    return Set.copyOf(readable);
  }

  /**
   * Returns some of the chunks that have no readable replica outside this store; empty if there are
   * none.
   */
  public List<ChunkId> nowhereElse(StoreId store) {
    return List.copyOf(nowhereElse.getOrDefault(store, List.of()));
  }
}
