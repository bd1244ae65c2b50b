package io.oncefs.ops.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Feature;
import io.oncefs.ops.sim.nemesis.FaultMix;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs whole simulated clusters, each from its own seed. */
@Tag("fixed")
class SimulationTest {
  private static final int OPERATIONS = 800;
  private static final int EDIT_OPERATIONS = 80;

  /**
   * How many seeds of a workload the builds run.
   *
   * @param workload null for the workloads of plain appends, in turn
   * @param first the seeds of every build
   * @param all the seeds of a build with all tests, which include those
   */
  record Seeds(Workload workload, int first, int all) {
    /** Returns how many of them .ci/run runs. The swarm needs all to cover its procedures. */
    int fixed() {
      return workload == Workload.SWARM ? all : Math.max(first, (all + 1) / 2);
    }
  }

  static final List<Seeds> SEEDS =
      List.of(
          new Seeds(null, 12, 192),
          new Seeds(Workload.TAKEOVERS, 1, 1),
          new Seeds(Workload.LARGE_RECORDS, 1, 1),
          new Seeds(Workload.SMALL_RECORDS, 1, 1),
          new Seeds(Workload.CONDITIONS, 1, 1),
          new Seeds(Workload.SPARSE, 1, 1),
          new Seeds(Workload.PIPELINED, 1, 1),
          new Seeds(Workload.ALONE, 1, 1),
          new Seeds(Workload.IMPATIENT, 1, 1),
          new Seeds(Workload.DELETIONS, 1, 1),
          new Seeds(Workload.EDITS, 2, 30),
          new Seeds(Workload.BANK, 2, 30),
          new Seeds(Workload.SHARED, 2, 30),
          new Seeds(Workload.REUSE, 2, 12),
          new Seeds(Workload.CONSUME, 2, 8),
          new Seeds(Workload.LOST_COMMITS, 1, 3),
          new Seeds(Workload.FLOOD, 2, 8),
          new Seeds(Workload.MANY_LOGS, 2, 12),
          new Seeds(Workload.UPGRADE, 2, 30),
          new Seeds(Workload.TIERS, 1, 15),
          new Seeds(Workload.CODES, 1, 15),
          new Seeds(Workload.FEED, 1, 20),
          new Seeds(Workload.BANK_MIRROR, 1, 5),
          new Seeds(Workload.EDITS_MIRROR, 1, 5),
          new Seeds(Workload.TIMES, 2, 8),
          new Seeds(Workload.LOCKS, 2, 8),
          new Seeds(Workload.SWARM, 8, 20));

  @Test
  void everyBuildRunsEveryWorkloadAndTheLongerOnesRun200And400Seeds() {
    Set<Workload> covered = EnumSet.noneOf(Workload.class);
    for (Seeds each : SEEDS) {
      for (long seed = 1; seed <= each.first(); seed++) {
        covered.add(SimulationPlan.ofSeed(seed, each.workload(), null, 1).workload());
      }
    }
    assertEquals(EnumSet.allOf(Workload.class), covered);
    assertTrue(SEEDS.stream().mapToInt(Seeds::fixed).sum() >= 200);
    assertTrue(SEEDS.stream().mapToInt(Seeds::all).sum() >= 400);
  }

  @ParameterizedTest
  @FieldSource("SEEDS")
  void theFirstSeedsPassAndRepeatExactly(Seeds seeds) throws InterruptedException {
    run(seeds.workload(), 1, seeds.first(), 1);
  }

  @ParameterizedTest
  @FieldSource("SEEDS")
  @Tag("long")
  void moreSeedsPass(Seeds seeds) throws InterruptedException {
    run(seeds.workload(), seeds.first() + 1, seeds.fixed() - seeds.first(), 0);
  }

  @ParameterizedTest
  @FieldSource("SEEDS")
  @Tag("full")
  void theRemainingSeedsPass(Seeds seeds) throws InterruptedException {
    run(seeds.workload(), seeds.fixed() + 1, seeds.all() - seeds.fixed(), 0);
  }

  /** Most of a run with tiers is spent moving chunks, however few the edits are. */
  private static int operationsOf(Workload workload) {
    if (workload == null || workload.rotates()) {
      return OPERATIONS;
    }
    return switch (workload) {
      case TIERS, CODES -> 10;
      case SWARM, TIMES, LOCKS, LOST_COMMITS -> 30;
      default -> EDIT_OPERATIONS;
    };
  }

  private static void run(Workload workload, int first, int seeds, int repeated)
      throws InterruptedException {
    List<String> reports = new ArrayList<>();
    Campaign campaign =
        new Campaign(
            seed -> SimulationPlan.ofSeed(seed, workload, null, operationsOf(workload)),
            2,
            failed -> reports.add(failed.report()),
            progress -> {});
    campaign.run(first, seeds, repeated, 3);
    assertEquals(List.of(), reports);
    assertEquals(
        List.of(), campaign.checks().exceededBounds(), "checks that are excused too often");
    assertEquals(
        List.of(), campaign.nondeterministicSeeds(), "runs that depend on more than their seed");
  }

  @Test
  void doesNotReportCorruptionWhileAnIntactReplicaIsDown() {
    SimulationPlan plan = new SimulationPlan(Workload.IMPATIENT, FaultMix.DAMAGE, OPERATIONS);
    assertEquals(List.of(), new Simulation(876, plan).run().anomalies());
  }

  @Test
  @Tag("long")
  void aChunkNoLongerCountsAsDamagedOnceItHasNewReplicas() {
    SimulationPlan plan = new SimulationPlan(Workload.TIERS, FaultMix.NETWORK, 10);
    assertEquals(List.of(), new Simulation(518, plan).run().anomalies());
  }

  @Test
  @Tag("long")
  void aDeletedChunkLeavesNoObjectFromBeforeARestore() {
    SimulationPlan plan = new SimulationPlan(Workload.TIERS, FaultMix.MASTERS, 10);
    assertEquals(List.of(), new Simulation(3171, plan).run().anomalies());
  }

  @Test
  @Tag("long")
  void aRestoredTailWaitsForAStripeThatWasReadBadlyOnce() {
    SimulationPlan plan = new SimulationPlan(Workload.CODES, FaultMix.DAMAGE, 10);
    assertEquals(List.of(), new Simulation(67, plan).run().anomalies());
  }

  @Test
  @Tag("long")
  void theNextHeartbeatOfAMirrorClearsTheTimeoutOfItsSecondProcess() {
    SimulationPlan plan = new SimulationPlan(Workload.BANK_MIRROR, FaultMix.EVERYTHING, 80);
    assertEquals(List.of(), new Simulation(779, plan).run().anomalies());
  }

  @Test
  @Tag("long")
  void aConsumerGoesOnWhenARestoreAbortsItsStagedCommit() {
    SimulationPlan plan = new SimulationPlan(Workload.SWARM, null, 30);
    assertEquals(List.of(), new Simulation(167_521_127, plan).run().anomalies());
  }

  /** Each seed has a copy, a concat or a move that narrows a mode or must keep a key. */
  @ParameterizedTest
  @ValueSource(longs = {1_954_287_537, 1_954_287_588, 1_954_287_606, 1_954_287_680})
  @Tag("long")
  void copiesAndMovesKeepTheirProtectionBeforeAndAfterAnUpgrade(long seed) {
    SimulationPlan plan = new SimulationPlan(Workload.SWARM, null, 30);
    assertEquals(List.of(), new Simulation(seed, plan).run().anomalies());
  }

  @Test
  @Tag("long")
  void aRepeatedOrderDoesNotReplaceAVerifiedObject() {
    SimulationPlan plan = new SimulationPlan(Workload.TIERS, FaultMix.CALM, 10);
    SimulationResult result = new Simulation(1, plan).run();
    assertEquals(List.of(), result.anomalies());
    assertTrue(
        result.probeHits().containsKey(CoverageProbe.IMAGE_REPEATED), "the seed lost its case");
  }

  @Test
  void theSeedsOfTheSwarmIncludeEachRestoreAndASwitchover() {
    Set<Feature> drawn = EnumSet.noneOf(Feature.class);
    int seeds = SEEDS.get(SEEDS.size() - 1).all();
    for (long seed = 1; seed <= seeds; seed++) {
      drawn.addAll(Scenario.of(seed, new SimulationPlan(Workload.SWARM, null, 1)).features());
    }

    assertTrue(
        drawn.containsAll(EnumSet.range(Feature.SURVIVOR_RESTORE, Feature.SWITCHOVER)),
        drawn.toString());
  }

  @Test
  void differentSeedsGiveDifferentRuns() {
    SimulationPlan plan = SimulationPlan.ofSeed(1, null, null, OPERATIONS);
    assertTrue(new Simulation(1, plan).run().trace() != new Simulation(2, plan).run().trace());
  }
}
