package io.oncefs.master.policy;

import io.oncefs.common.StoreId;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Replica;
import io.oncefs.master.policy.RepairPolicy.ServerState;
import io.oncefs.master.policy.RepairPolicy.Servers;
import io.oncefs.master.policy.RepairPolicy.Target;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which replicas would be better off on another server, for one step of the repair. It only
 * ever has a copy made, there: the chunk then has one too many, and the repair takes away the one
 * whose going leaves the most racks, and of these the one in the fullest server.
 *
 * <ul>
 *   <li>A chunk that has two replicas in one rack gets one in a rack where it has none, if a server
 *       there is not fuller than all together by more than the threshold.
 *   <li>A replica goes from a server that is fuller than all together to one that is emptier, if
 *       one of the two is off by more than the threshold and they differ by more than it.
 * </ul>
 *
 * <p>So it ends, and nothing is moved back. No move costs a chunk a rack, so there are only so many
 * of the first kind. After each one of the second kind the source is still the fuller one of the
 * two, whatever else is on its way and may or may not show in the figures of the two: the source is
 * taken to be as empty as it can be, and the other one as full.
 */
public final class BalancePolicy {
  private static final Comparator<Target> EMPTIEST_FIRST =
      Comparator.comparing((Target each) -> each.fullness(0)).thenComparing(Target::store);

  private final Map<StoreId, Target> targets;
  private final double mean;
  private final double threshold;

  /**
   * Servers that something may go to, by rack and with all that may have come. Of each rack only
   * the emptiest is considered, so what a chunk costs does not grow with the servers.
   */
  private final Map<String, NavigableSet<Target>> receivers = new TreeMap<>();

  /** A copy to be made, and the replica that is one too many once it is there. */
  public record Move(StoreId from, StoreId to) {}

  /**
   * For the servers as they are now.
   *
   * @param threshold a part of their space, such as 0.1
   */
  public BalancePolicy(Map<StoreId, Target> targets, PendingCopies transit, double threshold) {
    this.targets = targets;
    this.threshold = threshold;
    double capacity = targets.values().stream().mapToDouble(Target::capacityBytes).sum();
    double free = targets.values().stream().mapToDouble(Target::freeBytes).sum();
    this.mean = capacity == 0 ? 0 : 1 - free / capacity;
    for (Target each : targets.values()) {
      Target full = each.withMore(transit.comingBytes(each.store()));
      if (full.arriving() == 0 && full.fullness(0) <= mean + threshold) {
        receivers.computeIfAbsent(each.rack(), rack -> new TreeSet<>(EMPTIEST_FIRST)).add(full);
      }
    }
  }

  /** Whether any two servers differ by so much that a move could be worth it. */
  public boolean isUneven() {
    return targets.values().stream()
        .anyMatch(each -> Math.abs(each.fullness(0) - mean) > threshold);
  }

  /**
   * Where one more replica of the chunk should be made, so that another one can go; null if it is
   * well where it is, or in need of anything else first.
   *
   * @param goal good replicas it has to have before it may move
   */
  public @Nullable Move move(ChunkRow row, int goal, Servers servers) {
    List<StoreId> stores = row.replicas().stream().map(Replica::store).toList();
    ChunkRow.Decision decision = row.decision();
    boolean whole =
        stores.size() == goal
            && stores.stream()
                .allMatch(each -> row.isValid(each) && servers.state(each) == ServerState.GOOD);
    if (!whole || decision == null) {
      return null;
    }
    long bytes = decision.at().length();
    Set<String> taken = stores.stream().map(servers::rack).collect(Collectors.toSet());
    boolean crowded = RepairPolicy.isCrowded(stores, goal, receivers.keySet(), servers);
    double fullest =
        stores.stream().mapToDouble(each -> servers.fullnessMin(each, row.id())).max().orElse(0);
    return takers(row, bytes, servers, first -> crowded && isOther(first.rack(), taken))
        .min(EMPTIEST_FIRST)
        .or(
            () ->
                takers(row, bytes, servers, first -> differ(fullest, first.fullness(0)))
                    .filter(each -> isRelief(row, bytes, each, servers))
                    .min(EMPTIEST_FIRST))
        .map(each -> new Move(source(row, each, servers), each.store()))
        .orElse(null);
  }

  private static boolean isOther(String rack, Set<String> taken) {
    return !rack.equals(RepairPolicy.UNNAMED) && !taken.contains(rack);
  }

  /** The move is ordered: nothing else goes there in this step. */
  void ordered(Move move) {
    receivers.values().forEach(rack -> rack.removeIf(each -> each.store().equals(move.to())));
    receivers.values().removeIf(NavigableSet::isEmpty);
  }

  /**
   * The emptiest server of each rack that can take the chunk.
   *
   * @param racks asked of the emptiest one there
   */
  private Stream<Target> takers(
      ChunkRow row, long bytes, Servers servers, Predicate<Target> racks) {
    return receivers.values().stream()
        .filter(rack -> racks.test(rack.first()))
        .flatMap(
            rack ->
                rack.stream()
                    .filter(each -> !row.isReplica(each.store()) && each.hasRoom(bytes))
                    .filter(each -> servers.mayTake(each.store(), row.id()))
                    .filter(
                        each ->
                            !isSibling(row, each, servers) || isRelief(row, bytes, each, servers))
                    .limit(1));
  }

  /** A disk beside a replica can relieve only that replica, and must not hide the other disks. */
  private static boolean isSibling(ChunkRow row, Target disk, Servers servers) {
    String chunkserver = servers.chunkserver(disk.store());
    return row.replicas().stream()
        .anyMatch(each -> servers.chunkserver(each.store()).equals(chunkserver));
  }

  /** Whose replica the repair takes away once there is one more. */
  private static StoreId source(ChunkRow row, Target to, Servers servers) {
    List<StoreId> more =
        Stream.concat(row.replicas().stream().map(Replica::store), Stream.of(to.store())).toList();
    return RepairPolicy.oneTooMany(row.id(), more, servers);
  }

  /** Whether a server is so much fuller than another one that it should have less. */
  private boolean differ(double full, double empty) {
    return full > mean
        && empty < mean
        && Math.max(full - mean, mean - empty) > threshold
        && full - empty > threshold;
  }

  /** Whether the two servers differ and the source is still the fuller one afterwards. */
  private boolean isRelief(ChunkRow row, long bytes, Target to, Servers servers) {
    StoreId from = source(row, to, servers);
    Target source = targets.get(from);
    double full = servers.fullnessMin(from, row.id());
    return source != null
        && source.capacityBytes() > 0
        && differ(full, to.fullness(0))
        && full - (double) bytes / source.capacityBytes() >= to.fullness(bytes);
  }
}
