package io.oncefs.master.policy;

import io.oncefs.common.ChunkId;
import io.oncefs.common.CopySpace;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares what a sealed chunk should have with what it has, and says the one thing to do next.
 *
 * <p>A replica counts by its server: good ones count in full. Those whose server has been silent
 * for a while count too, since most come back; but not when there is only one good replica left. An
 * operator may say that a server will be away: then it is waited for as long as there are the
 * minimum elsewhere. What is on its way (a copy, a seal not yet carried out) counts as there, but
 * not on a server that is away for as long as an operator said; and so does a server that this node
 * cannot have heard of yet. Nothing is taken away before there are as many good ones as there
 * should be.
 */
public final class RepairPolicy {
  /** The rack of servers that were not told of theirs. */
  static final String UNNAMED = "";

  private RepairPolicy() {}

  /** How the replicas of a server count. */
  public enum ServerState {
    GOOD,
    /** To be emptied: its replicas serve, but do not count. */
    LEAVING,
    /** Not heard of by a node that has not listened for long enough to miss it. */
    UNHEARD,
    /** About to be away, as an operator said. */
    RESTING,
    /** Away, and an operator said that it would be. */
    RESTING_SILENT,
    /** Silent, not for long: it may come back. */
    AWAY,
    /** Silent for so long that it is taken for lost. */
    GONE
  }

  /** The servers at one moment. */
  public interface Servers {
    ServerState state(StoreId store);

    /** Empty if it is not known. */
    String rack(StoreId store);

    /** A key that the disks of one chunkserver share. */
    default String chunkserver(StoreId store) {
      return store.toString();
    }

    /**
     * Which part of its space is in use at least: without what may have gone since it said so, or
     * is to go, of other chunks than this one.
     */
    double fullnessMin(StoreId store, ChunkId chunk);

    /** Whether it is worth ordering a copy there: not after it could not make one. */
    boolean mayTake(StoreId store, ChunkId chunk);

    /** Whether its replica is said to be bad, and was not seen to be whole since. */
    boolean isDoubted(StoreId store, ChunkId chunk);
  }

  /** A server a copy may go to. */
  public record Target(
      StoreId store, String rack, long freeBytes, long capacityBytes, int arriving) {
    /** Which part of its space is in use if there are so many bytes more than it says. */
    double fullness(long moreBytes) {
      return capacityBytes == 0 ? 0 : 1 - (double) (freeBytes - moreBytes) / capacityBytes;
    }

    /** With so many bytes more than it says. */
    Target withMore(long bytes) {
      return new Target(store, rack, freeBytes - bytes, capacityBytes, arriving);
    }

    /** With one more copy on its way there. */
    Target withArriving() {
      return new Target(store, rack, freeBytes, capacityBytes, arriving + 1);
    }

    /** Whether it has room for such a chunk, and some more: its server judges by the same rule. */
    boolean hasRoom(long bytes) {
      return CopySpace.allowsCopy(capacityBytes, freeBytes, bytes);
    }
  }

  /**
   * What the chunk needs.
   *
   * @param goal valid replicas it should have
   * @param minimum of them, that have to be elsewhere than on servers in maintenance
   */
  public static ReplicaNeed need(ChunkRow row, int goal, int minimum, Servers servers) {
    List<StoreId> good = new ArrayList<>();
    List<StoreId> unwanted = new ArrayList<>();
    int away = 0;
    int resting = 0;
    int coming = 0;
    for (Replica replica : row.replicas()) {
      StoreId store = replica.store();
      ServerState server = servers.state(store);
      boolean onItsWay =
          !row.isValid(store) && server != ServerState.GONE && server != ServerState.RESTING_SILENT;
      if (onItsWay || server == ServerState.UNHEARD) {
        coming++;
      } else if (server == ServerState.GOOD) {
        good.add(store);
      } else if (server == ServerState.AWAY) {
        away++;
      } else if (server == ServerState.RESTING || server == ServerState.RESTING_SILENT) {
        resting++;
      } else {
        unwanted.add(store);
      }
    }
    // Two replicas on disks of one chunkserver count as one.
    int apart = chunkservers(good, servers);
    int here = apart + coming;
    int waitedFor = resting + (apart > 1 ? away : 0);
    int missing = Math.max(goal - here - waitedFor, resting > 0 ? minimum - here : 0);
    List<StoreId> sources = missing > 0 ? sources(row, servers) : List.of();
    if (!sources.isEmpty()) {
      long left = sources.stream().filter(each -> !servers.isDoubted(each, row.id())).count();
      return new ReplicaNeed.Copies(missing, (int) left);
    }
    if (apart >= goal && !unwanted.isEmpty()) {
      return new ReplicaNeed.Dismissal(unwanted.get(0), goal);
    }
    if (apart >= goal && good.size() > goal) {
      return new ReplicaNeed.Dismissal(oneTooMany(row.id(), good, servers), goal);
    }
    return new ReplicaNeed.None();
  }

  /** Counts the chunkservers that these stores are disks of. */
  static int chunkservers(List<StoreId> stores, Servers servers) {
    return (int) stores.stream().map(servers::chunkserver).distinct().count();
  }

  /** Servers that are there and have a valid replica. */
  private static List<StoreId> sources(ChunkRow row, Servers servers) {
    return row.replicas().stream()
        .map(Replica::store)
        .filter(row::isValid)
        .filter(
            each -> {
              ServerState server = servers.state(each);
              return server == ServerState.GOOD
                  || server == ServerState.LEAVING
                  || server == ServerState.RESTING;
            })
        .toList();
  }

  /** One whose going leaves the most chunkservers and racks; of these the fullest store. */
  static StoreId oneTooMany(ChunkId chunk, List<StoreId> good, Servers servers) {
    return good.stream()
        .max(
            Comparator.comparing(
                    (StoreId each) ->
                        chunkservers(
                            good.stream().filter(other -> !other.equals(each)).toList(), servers))
                .thenComparing(each -> racksWithout(good, each, servers))
                .thenComparing(each -> servers.fullnessMin(each, chunk))
                .thenComparing(good::indexOf))
        .orElseThrow();
  }

  /** On how many racks they are if one of them goes. */
  static long racksWithout(List<StoreId> stores, StoreId one, Servers servers) {
    return stores.stream().filter(each -> !each.equals(one)).map(servers::rack).distinct().count();
  }

  /**
   * Whether two of the replicas a chunk should have share a rack, though none is on another one of
   * these racks. Nobody knows that of a server whose rack has no name.
   *
   * @param good stores that have it; one of them may be one too many, on its way out
   */
  static boolean isCrowded(List<StoreId> good, int goal, Set<String> racks, Servers servers) {
    Set<String> taken = good.stream().map(servers::rack).collect(Collectors.toSet());
    return taken.size() < Math.min(good.size(), goal)
        && !taken.contains(UNNAMED)
        && racks.stream().anyMatch(each -> !taken.contains(each) && !each.equals(UNNAMED));
  }

  /**
   * Where to put one more copy: on another rack than the others if that can be, then where the
   * fewest copies arrive, then where most is free. Null if no server can take it, now or later.
   *
   * @param taken stores that have or had to do with the chunk
   * @param arrivingMax a server where so many arrive comes after all others, whatever its rack
   */
  public static @Nullable Target target(
      List<Target> targets,
      Set<StoreId> taken,
      Set<String> racksTaken,
      long bytes,
      int arrivingMax) {
    return targets.stream()
        .filter(each -> !taken.contains(each.store()) && each.hasRoom(bytes))
        .min(
            Comparator.comparing((Target each) -> each.arriving() >= arrivingMax)
                .thenComparing(each -> racksTaken.contains(each.rack()))
                .thenComparing(Target::arriving)
                .thenComparing(Comparator.comparing(Target::freeBytes).reversed())
                .thenComparing(Target::store))
        .orElse(null);
  }
}
