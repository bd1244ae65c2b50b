package io.oncefs.ops.sim;

import io.oncefs.ops.sim.cluster.Fault;
import io.oncefs.ops.sim.coverage.Feature;
import io.oncefs.ops.sim.nemesis.FaultMix;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * What one seed of a plan runs. The swarm draws all of it from the seed, and the other workloads
 * are presets.
 *
 * @param appends the shape of the ordinary appends, which also gives the number of clients
 * @param appendCount how many of them there are
 * @param servers the number of chunkservers at the start
 * @param racks the number of racks; 0 if none are configured
 * @param faultGapNanos the mean time between faults
 */
record Scenario(
    Set<Feature> features,
    Workload appends,
    int appendCount,
    Set<Fault> faults,
    int servers,
    int racks,
    long faultGapNanos) {
  private static final int SERVERS = 4;

  /** The swarm has this many appends for each of its other operations, which take longer. */
  private static final int APPENDS_PER_OPERATION = 4;

  /**
   * The lower seeds kill many mutants, and the later features would change the timing of their
   * runs.
   */
  private static final long FIRST_SEED_WITH_ALL_FEATURES = 1_000;

  /** The faults that every run with codes has, unless it is part of the swarm. */
  private static final Set<Fault> OF_CODES =
      Set.of(Fault.DAMAGE_FRAGMENT, Fault.NEW_SERVER, Fault.ASSIGN_DUTY, Fault.SWITCH_BALANCING);

  static Scenario of(long seed, SimulationPlan plan) {
    return plan.workload().isDrawn() ? drawn(seed, plan) : preset(seed, plan);
  }

  /**
   * With codes, every seventh seed has enough chunkservers for 6+3, and every third has a bucket
   * too. With consumers, every eleventh seed has a mirror.
   */
  private static Scenario preset(long seed, SimulationPlan plan) {
    Workload workload = plan.workload();
    Set<Feature> features = workload.features();
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    faults.addAll(Objects.requireNonNull(plan.faults()).faults());
    int servers = SERVERS;
    if (features.contains(Feature.CODES)) {
      faults.addAll(OF_CODES);
      servers = Math.floorMod(seed, 7L) == 0 ? 9 : 5 + (int) Math.floorMod(seed / 12, 2L);
      if (Math.floorMod(seed + seed / 12, 3L) == 0) {
        features.add(Feature.TIERS);
      }
    }
    if (workload == Workload.CONSUME && Math.floorMod(seed, 11L) == 0) {
      features.add(Feature.MIRROR);
    }
    return new Scenario(
        features,
        workload,
        plan.operations(),
        faults,
        servers,
        0,
        workload.faultGapNanos(faults.size(), isHarsh(seed)));
  }

  private static Scenario drawn(long seed, SimulationPlan plan) {
    SplittableRandom random = new SplittableRandom(seed).split();
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    for (Feature each : EnumSet.range(Feature.APPENDS, Feature.LOCKS)) {
      // A separate draw leaves the other seeds as they are, and with them the mutants they kill.
      SplittableRandom draw =
          switch (each) {
            case CONSUMERS -> new SplittableRandom(~seed);
            case FLOOD -> new SplittableRandom(~seed).split();
            case TIMES -> new SplittableRandom(seed * 15);
            case LOCKS -> new SplittableRandom(seed * 18_321);
            case MANY_LOGS -> new SplittableRandom(seed * 2_003);
            case NEAR_CLIENTS -> new SplittableRandom(seed * 29);
            case REUSE -> new SplittableRandom(seed * 7_919);
            default -> random;
          };
      if (draw.nextDouble() < each.chance) {
        features.add(each);
      }
    }
    if (Math.abs(seed) < FIRST_SEED_WITH_ALL_FEATURES) {
      features.removeAll(Set.of(Feature.MANY_LOGS, Feature.NEAR_CLIENTS, Feature.REUSE));
    }
    drawDisruption(new SplittableRandom(~seed).split().split(), features);
    if (features.contains(Feature.UPGRADE) || features.contains(Feature.ARCHIVE_RESTORE)) {
      // Its checks need the newest level, and cannot take entries back.
      features.remove(Feature.REUSE);
    }
    if (plan.workload() != Workload.SWARM) {
      features.removeAll(EnumSet.range(Feature.APPENDS, Feature.SHARED_WRITERS));
      features.removeAll(EnumSet.range(Feature.CONSUMERS, Feature.LOCKS));
      features.remove(Feature.FEEDS);
    }
    if (plan.workload() == Workload.TIMES) {
      features.remove(Feature.MIRROR);
      features.add(Feature.TIMES);
    } else if (plan.workload() == Workload.LOCKS) {
      features.add(Feature.LOCKS);
    }
    // Sparse appends would keep the other features running for many minutes.
    Workload appends =
        pick(
            random,
            Stream.of(Workload.values()).filter(each -> each.rotates() && !each.isSlow()).toList());
    int servers =
        pick(
            random,
            features.contains(Feature.CODES) ? List.of(5, 6, 7, 7, 8, 9) : List.of(4, 4, 5));
    int racks = features.contains(Feature.RACKS) ? pick(random, List.of(2, 3, 3, 3, 4)) : 0;
    FaultMix mix = plan.faults();
    Set<Fault> faults = mix == null ? drawFaults(random, features) : mix.faults();
    return new Scenario(
        features,
        features.contains(Feature.APPENDS) ? appends : Workload.SWARM,
        APPENDS_PER_OPERATION * plan.operations(),
        faults,
        servers,
        racks,
        Workload.SWARM.faultGapNanos(faults.size(), isHarsh(seed)));
  }

  /**
   * Adds at most one restore or switchover in the middle of the run. Both need level 9, and the
   * simulated masters can be restored only once.
   */
  private static void drawDisruption(SplittableRandom random, Set<Feature> features) {
    if (features.contains(Feature.UPGRADE) || features.contains(Feature.RESTORE)) {
      return;
    }

    if (features.contains(Feature.MIRROR)) {
      if (random.nextDouble() < Feature.SWITCHOVER.chance) {
        // It takes the place of the mirror. Only the first cluster can have tiers.
        features.removeAll(Set.of(Feature.MIRROR, Feature.TIERS, Feature.CODES));
        features.add(Feature.SWITCHOVER);
        features.add(
            pick(random, List.of(Feature.BANK, Feature.CONSUMERS, Feature.SHARED_WRITERS)));
      }
    } else if (random.nextDouble() < Feature.SURVIVOR_RESTORE.chance) {
      features.add(Feature.SURVIVOR_RESTORE);
    } else if (random.nextDouble() < Feature.ARCHIVE_RESTORE.chance) {
      // The model of the edited files cannot take entries back.
      features.removeAll(Feature.EDITING);
      features.removeAll(Set.of(Feature.USERS, Feature.FEEDS));
      features.addAll(
          Set.of(Feature.ARCHIVE_RESTORE, Feature.ARCHIVE, Feature.BANK, Feature.CONSUMERS));
    }
  }

  /** Leaves out only the combinations that can destroy the last good copy. */
  private static Set<Fault> drawFaults(SplittableRandom random, Set<Feature> features) {
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    double chance = pick(random, List.of(0.0, 0.1, 0.1, 0.2, 0.2, 0.3, 0.3, 0.5, 0.5, 0.9));
    for (Fault each : Fault.values()) {
      boolean featured = each == Fault.DAMAGE_FRAGMENT || each == Fault.RACK_OUTAGE;
      if (random.nextDouble() < (featured && chance > 0 ? 0.6 : chance)) {
        faults.add(each);
      }
    }
    if (faults.contains(Fault.LOSE_SUFFIX)
        && !features.contains(Feature.UPGRADE)
        && random.nextInt(8) == 0) {
      faults.retainAll(FaultMix.AMNESIA.faults());
    } else {
      faults.remove(Fault.LOSE_SUFFIX);
    }
    if (faults.contains(Fault.LOSE_DISK) && faults.contains(Fault.DAMAGE_BYTE)) {
      faults.remove(random.nextBoolean() ? Fault.LOSE_DISK : Fault.DAMAGE_BYTE);
    }
    if (!features.contains(Feature.CODES)) {
      faults.remove(Fault.DAMAGE_FRAGMENT);
    }
    if (!features.contains(Feature.RACKS)) {
      faults.remove(Fault.RACK_OUTAGE);
    }
    return faults;
  }

  /** Every thirteenth seed has much more frequent faults. */
  private static boolean isHarsh(long seed) {
    return Math.floorMod(seed, 13L) == 5;
  }

  private static <T> T pick(SplittableRandom random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  /** Describes it for the report of a failed run. */
  String describe() {
    return (features
            + " with "
            + (has(Feature.APPENDS) ? appends + " appends, " : "")
            + servers
            + " chunkservers, "
            + racks
            + " racks and the faults "
            + faults)
        .toLowerCase(Locale.ROOT);
  }
}
