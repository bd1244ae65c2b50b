package io.oncefs.ops.sim;

import io.oncefs.ops.sim.cluster.Fault;
import io.oncefs.ops.sim.nemesis.FaultMix;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a run, apart from its seed.
 *
 * @param operations the total number of appends
 */
public record SimulationPlan(Workload workload, FaultMix faults, int operations) {
  private static final long SECOND = 1_000_000_000L;
  static final int MASTERS = 3;

  /** The time without faults before the final checks. */
  static final long SETTLE_NANOS = 60 * SECOND;

  /**
   * Returns the plan for a seed. Consecutive seeds cycle through all combinations of workloads and
   * fault mixes.
   *
   * @param workload a fixed workload, or null to cycle
   * @param faults a fixed fault mix, or null to cycle
   */
  public static SimulationPlan ofSeed(
      long seed, @Nullable Workload workload, @Nullable FaultMix faults, int operations) {
    Workload[] workloads =
        Stream.of(Workload.values()).filter(Workload::rotates).toArray(Workload[]::new);
    FaultMix[] mixes = FaultMix.values();
    int combination = (int) Math.floorMod(seed, (long) workloads.length * mixes.length);
    return new SimulationPlan(
        workload == null ? workloads[combination / mixes.length] : workload,
        faults == null ? mixes[combination % mixes.length] : faults,
        operations);
  }

  /**
   * Returns the number of chunkservers at the start. With codes, every seventh seed has enough for
   * 6+3.
   */
  int servers(long seed) {
    return workload != Workload.CODES
        ? 4
        : Math.floorMod(seed, 7L) == 0 ? 9 : 5 + (int) Math.floorMod(seed / 12, 2L);
  }

  /** Returns the faults of the mix, and those that the workload adds. */
  Set<Fault> allFaults() {
    Set<Fault> all = EnumSet.noneOf(Fault.class);
    all.addAll(faults.faults());
    if (workload == Workload.CODES) {
      all.addAll(
          List.of(
              Fault.DAMAGE_FRAGMENT, Fault.NEW_SERVER, Fault.ASSIGN_DUTY, Fault.SWITCH_BALANCING));
    }
    return all;
  }

  /** Returns the mean time between faults. Every thirteenth seed has much more frequent faults. */
  long faultGapNanos(long seed) {
    return workload.faultGapNanos(allFaults().size(), Math.floorMod(seed, 13L) == 5);
  }

  /** Returns the command line options that select this plan. */
  String options() {
    return "--workload "
        + workload.name().toLowerCase(Locale.ROOT)
        + " --faults "
        + faults.name().toLowerCase(Locale.ROOT)
        + " --operations "
        + operations;
  }
}
