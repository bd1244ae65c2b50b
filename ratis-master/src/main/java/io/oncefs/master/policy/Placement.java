package io.oncefs.master.policy;

import io.oncefs.common.StoreId;
import io.oncefs.master.model.command.Candidate;
import io.oncefs.master.model.row.ServerRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses chunkservers for a new chunk. It spreads the replicas over the racks, with the primary in
 * the writer's. Within that rule it follows the {@link PlacementAffinity}, and otherwise prefers
 * the lowest load per free byte.
 */
public final class Placement {
  /** A chunkserver takes a replica only if it has space for this many such chunks. */
  private static final int CHUNKS_OF_SPACE_MIN = 4;

  /**
   * Affinity may give a chunkserver this many more open chunks than the least loaded one, or twice
   * as many if that is more.
   */
  static final int AFFINITY_EXCESS_MAX = 256;

  private Placement() {}

  /** Returns the free space that a chunkserver needs to take a chunk of this size. */
  public static long wantedBytes(long chunkBytes) {
    return CHUNKS_OF_SPACE_MIN * chunkBytes;
  }

  /** Returns how much of that space is missing; 0 if there is enough. */
  public static long lackingBytes(long freeBytes, long chunkBytes) {
    return Math.max(0, wantedBytes(chunkBytes) - freeBytes);
  }

  /**
   * Describes a chunkserver that may take a replica.
   *
   * @param trusted whether it has a fresh heartbeat and is not suspected
   * @param warm whether it has run for a while. The first chunk that a new process is primary of
   *     takes a few hundred milliseconds longer to start, and writers wait meanwhile.
   * @param openChunks its replicas of open chunks
   * @param openPrimaries the open chunks that it is the primary of
   */
  public record Target(
      ServerRow server,
      boolean trusted,
      boolean warm,
      long freeBytes,
      int openChunks,
      int openPrimaries) {
    double load() {
      return (openChunks + 1.0) / Math.max(1, freeBytes);
    }

    /** Whether it has enough free space to take a chunk of this size. */
    public boolean hasRoom(long capacityBytes) {
      return lackingBytes(freeBytes, capacityBytes) == 0;
    }
  }

  /**
   * Describes the chunk to place.
   *
   * @param goal the desired number of replicas
   * @param previous how the preceding chunk ended; null if that is unknown
   * @param writerRack the rack that should have the primary; empty for any
   */
  public record Request(
      int goal,
      int minimum,
      long capacityBytes,
      @Nullable PreviousChunk previous,
      PlacementAffinity affinity,
      String writerRack) {
    /**
     * Whether a chunkserver is in the writer's rack, and nothing speaks against it as the primary.
     */
    private boolean suitsWriter(Target target) {
      return !writerRack.isEmpty()
          && target.server().rack().equals(writerRack)
          && target.trusted()
          && (previous == null || !previous.avoids(target));
    }
  }

  /**
   * Describes how the preceding chunk ended.
   *
   * @param primary its primary, which {@link Target#openPrimaries} still counts
   * @param afterFailure whether another chunkserver should become the primary, if there is one.
   *     Otherwise the same one is preferred unless it has more primaries than the others. It has
   *     the writer table in memory, learns of the chunk in the reply to its seal request, and is
   *     connected to the writers.
   */
  public record PreviousChunk(StoreId primary, boolean afterFailure) {
    private boolean prefers(Target target) {
      return !afterFailure && target.server().store().equals(primary);
    }

    private boolean avoids(Target target) {
      return afterFailure && target.server().store().equals(primary);
    }
  }

  /**
   * Returns the chosen chunkservers, the primary first. Untrusted ones are included only if there
   * are too few others, because a tail on a dead chunkserver fails to start.
   *
   * @param entropy breaks ties
   */
  public static List<Candidate> choose(List<Target> servers, Request request, long entropy) {
    List<Target> ranked = new ArrayList<>();
    for (Target target : servers) {
      if (target.hasRoom(request.capacityBytes())) {
        ranked.add(target);
      }
    }
    shuffle(ranked, new SplittableRandom(entropy));
    ToLongFunction<Target> rank = rank(request.affinity(), ranked, Target::openChunks);
    Predicate<Target> nearlyFull = lowOnSpace(ranked);
    ranked.sort(
        Comparator.comparing(Target::trusted)
            .reversed()
            .thenComparingLong(target ->
                nearlyFull.test(target) ? PlacementAffinity.INDIFFERENT : rank.applyAsLong(target))
            .thenComparingDouble(Target::load));
    Set<String> chunkservers = new HashSet<>();
    // Only the best disk of each chunkserver is a candidate.
    ranked.removeIf(target -> !chunkservers.add(target.server().chunkserver()));
    int trusted = (int) ranked.stream().filter(Target::trusted).count();
    int eligible = Math.min(ranked.size(), Math.max(trusted, request.minimum()));
    // There may be more racks than replicas, or several chunkservers in the writer's rack.
    ranked.stream()
        .filter(request::suitsWriter)
        .findFirst()
        .ifPresent(best -> Collections.rotate(ranked.subList(0, ranked.indexOf(best) + 1), 1));
    List<Target> chosen = spread(ranked.subList(0, eligible), request.goal());
    putPrimaryFirst(chosen, request);
    return chosen.stream()
        .map(target -> new Candidate(target.server().store(), target.server().generation()))
        .toList();
  }

  /** Counts the chunkservers of these stores, which is how many replicas they can take. */
  public static int chunkservers(Stream<Target> servers) {
    return (int) servers.map(target -> target.server().chunkserver()).distinct().count();
  }

  /** Counts the racks of these stores. A new chunk gets as many of them as it has replicas. */
  public static int racks(Stream<ServerRow> servers) {
    return (int) servers.map(ServerRow::rackOrHost).distinct().count();
  }

  /**
   * Ranks by affinity, but ignores it for chunkservers that are far more loaded than the others.
   */
  private static ToLongFunction<Target> rank(
      PlacementAffinity affinity, List<Target> servers, ToIntFunction<Target> loadOf) {
    int fewest = servers.stream().filter(Target::trusted).mapToInt(loadOf).min().orElse(0);
    int most = fewest + Math.max(AFFINITY_EXCESS_MAX, fewest);
    return target ->
        loadOf.applyAsInt(target) < most
            ? affinity.rank(target.server().store())
            : PlacementAffinity.INDIFFERENT;
  }

  /**
   * Returns a test for chunkservers with less than half of the median free space. Affinity is
   * ignored for them.
   */
  private static Predicate<Target> lowOnSpace(List<Target> servers) {
    long[] free = servers.stream().mapToLong(Target::freeBytes).sorted().toArray();
    long median = free.length == 0 ? 0 : free[free.length / 2];
    return target -> target.freeBytes() < median / 2;
  }

  private static void shuffle(List<Target> servers, SplittableRandom random) {
    for (int i = servers.size() - 1; i > 0; i--) {
      Collections.swap(servers, i, random.nextInt(i + 1));
    }
  }

  /**
   * Takes the best of each rack before the second best of any. So no rack has two more replicas
   * than another rack that could have taken one.
   */
  private static List<Target> spread(List<Target> ranked, int goal) {
    List<Target> remaining = new ArrayList<>(ranked);
    List<Target> chosen = new ArrayList<>();
    Map<String, Integer> onRack = new HashMap<>();
    while (chosen.size() < goal && !remaining.isEmpty()) {
      Target next =
          Collections.min(
              remaining,
              Comparator.comparing(
                  (Target target) -> onRack.getOrDefault(target.server().rackOrHost(), 0)));
      remaining.remove(next);
      onRack.merge(next.server().rackOrHost(), 1, Integer::sum);
      chosen.add(next);
    }
    return chosen;
  }

  private static void putPrimaryFirst(List<Target> chosen, Request request) {
    PreviousChunk previous = request.previous();
    Predicate<Target> avoided = target -> previous != null && previous.avoids(target);
    Predicate<Target> preferred = target -> previous != null && previous.prefers(target);
    chosen.stream()
        .min(
            Comparator.comparing(avoided::test)
                .thenComparing(Comparator.comparing(Target::trusted).reversed())
                .thenComparing(target -> !request.suitsWriter(target))
                .thenComparing(Comparator.comparing(Target::warm).reversed())
                .thenComparingLong(rank(request.affinity(), chosen, Target::openPrimaries))
                .thenComparingInt(
                    target -> target.openPrimaries() - (preferred.test(target) ? 1 : 0))
                .thenComparing(target -> !preferred.test(target)))
        .ifPresent(primary -> Collections.swap(chosen, 0, chosen.indexOf(primary)));
  }
}
