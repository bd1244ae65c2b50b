package io.oncefs.master.policy;

import io.oncefs.common.StoreId;
import io.oncefs.master.model.Candidate;
import io.oncefs.master.model.ServerRow;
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
 * Chooses chunkservers for a new chunk. It spreads the replicas over the racks. Within that rule it
 * follows the {@link PlacementAffinity}, and otherwise prefers the lowest load per free byte.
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
  public record Site(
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
   */
  public record Request(
      int goal,
      int minimum,
      long capacityBytes,
      @Nullable PreviousChunk previous,
      PlacementAffinity affinity) {}

  /**
   * Describes how the preceding chunk ended.
   *
   * @param primary its primary, which {@link Site#openPrimaries} still counts
   * @param afterFailure whether another chunkserver should become the primary, if there is one.
   *     Otherwise the same one is preferred unless it has more primaries than the others. It has
   *     the writer table in memory, learns of the chunk in the reply to its seal request, and is
   *     connected to the writers.
   */
  public record PreviousChunk(StoreId primary, boolean afterFailure) {
    private boolean prefers(Site site) {
      return !afterFailure && site.server().store().equals(primary);
    }

    private boolean avoids(Site site) {
      return afterFailure && site.server().store().equals(primary);
    }
  }

  /**
   * Returns the chosen chunkservers, the primary first. Untrusted ones are included only if there
   * are too few others, because a tail on a dead chunkserver fails to start.
   *
   * @param entropy breaks ties
   */
  public static List<Candidate> choose(List<Site> servers, Request request, long entropy) {
    List<Site> ranked = new ArrayList<>();
    for (Site site : servers) {
      if (site.hasRoom(request.capacityBytes())) {
        ranked.add(site);
      }
    }
    shuffle(ranked, new SplittableRandom(entropy));
    ToLongFunction<Site> rank = rank(request.affinity(), ranked, Site::openChunks);
    Predicate<Site> nearlyFull = lowOnSpace(ranked);
    ranked.sort(
        Comparator.comparing(Site::trusted)
            .reversed()
            .thenComparingLong(
                site ->
                    nearlyFull.test(site) ? PlacementAffinity.INDIFFERENT : rank.applyAsLong(site))
            .thenComparing(Site::load));
    Set<String> chunkservers = new HashSet<>();
    // Only the best disk of each chunkserver is a candidate.
    ranked.removeIf(site -> !chunkservers.add(site.server().chunkserver()));
    int trusted = (int) ranked.stream().filter(Site::trusted).count();
    int eligible = Math.min(ranked.size(), Math.max(trusted, request.minimum()));
    List<Site> chosen = spread(ranked.subList(0, eligible), request.goal());
    putPrimaryFirst(chosen, request);
    return chosen.stream()
        .map(site -> new Candidate(site.server().store(), site.server().generation()))
        .toList();
  }

  /** Counts the chunkservers of these stores, which is how many replicas they can take. */
  public static int chunkservers(Stream<Site> servers) {
    return (int) servers.map(site -> site.server().chunkserver()).distinct().count();
  }

  /**
   * Ranks by affinity, but ignores it for chunkservers that are far more loaded than the others.
   */
  private static ToLongFunction<Site> rank(
      PlacementAffinity affinity, List<Site> servers, ToIntFunction<Site> loadOf) {
    int fewest = servers.stream().filter(Site::trusted).mapToInt(loadOf).min().orElse(0);
    int most = fewest + Math.max(AFFINITY_EXCESS_MAX, fewest);
    return site ->
        loadOf.applyAsInt(site) < most
            ? affinity.rank(site.server().store())
            : PlacementAffinity.INDIFFERENT;
  }

  /**
   * Returns a test for chunkservers with less than half of the median free space. Affinity is
   * ignored for them.
   */
  private static Predicate<Site> lowOnSpace(List<Site> servers) {
    long[] free = servers.stream().mapToLong(Site::freeBytes).sorted().toArray();
    long median = free.length == 0 ? 0 : free[free.length / 2];
    return site -> site.freeBytes() < median / 2;
  }

  private static void shuffle(List<Site> servers, SplittableRandom random) {
    for (int i = servers.size() - 1; i > 0; i--) {
      Collections.swap(servers, i, random.nextInt(i + 1));
    }
  }

  /**
   * Takes the best of each rack before the second best of any. So no rack has two more replicas
   * than another rack that could have taken one.
   */
  private static List<Site> spread(List<Site> ranked, int goal) {
    List<Site> remaining = new ArrayList<>(ranked);
    List<Site> chosen = new ArrayList<>();
    Map<String, Integer> onRack = new HashMap<>();
    while (chosen.size() < goal && !remaining.isEmpty()) {
      Site next =
          Collections.min(
              remaining,
              Comparator.comparing((Site site) -> onRack.getOrDefault(site.server().rack(), 0)));
      remaining.remove(next);
      onRack.merge(next.server().rack(), 1, Integer::sum);
      chosen.add(next);
    }
    return chosen;
  }

  private static void putPrimaryFirst(List<Site> chosen, Request request) {
    PreviousChunk previous = request.previous();
    Predicate<Site> avoided = site -> previous != null && previous.avoids(site);
    Predicate<Site> preferred = site -> previous != null && previous.prefers(site);
    chosen.stream()
        .min(
            Comparator.comparing(avoided::test)
                .thenComparing(Comparator.comparing(Site::trusted).reversed())
                .thenComparing(Comparator.comparing(Site::warm).reversed())
                .thenComparingLong(rank(request.affinity(), chosen, Site::openPrimaries))
                .thenComparing(site -> site.openPrimaries() - (preferred.test(site) ? 1 : 0))
                .thenComparing(site -> !preferred.test(site)))
        .ifPresent(primary -> Collections.swap(chosen, 0, chosen.indexOf(primary)));
  }
}
