package io.oncefs.ops.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.sim.nemesis.FaultMix;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;

/** Runs whole simulated clusters, each from its own seed. */
class SimulationTest {
  private static final int OPERATIONS = 800;
  private static final int EDIT_OPERATIONS = 80;
  private static final int SEEDS_FOR_EVERY_BRANCH = 1_000;

  @Test
  void noAcknowledgedAppendIsLostOrDuplicated() throws InterruptedException {
    run(null, 20, 1);
  }

  @Test
  void nothingIsLostWhereFeaturesMeet() throws InterruptedException {
    run(Workload.SWARM, 8, 1);
  }

  @Test
  @Tag("long")
  void editedFilesMatchTheModel() throws InterruptedException {
    run(Workload.EDITS, 12, 1);
  }

  @Test
  @Tag("long")
  void everyTransferIsInBothFilesOnceOrInNeither() throws InterruptedException {
    run(Workload.BANK, 12, 1);
  }

  @Test
  @Tag("long")
  void noChunkIsLostInATierOrLeftInIt() throws InterruptedException {
    run(Workload.TIERS, 4, 1);
  }

  @Test
  @Tag("long")
  void noChunkIsLostInAStripe() throws InterruptedException {
    run(Workload.CODES, 4, 1);
  }

  @Test
  @Tag("long")
  void replayingAFeedReproducesItsTree() throws InterruptedException {
    run(Workload.FEED, 6, 1);
  }

  @ParameterizedTest
  @EnumSource(names = {"BANK_MIRROR", "EDITS_MIRROR"})
  @Tag("long")
  void aMirrorIsAlwaysAPrefixOfItsSource(Workload workload) throws InterruptedException {
    run(workload, 2, 1);
  }

  @Test
  @Tag("long")
  void gatewaysThatShareAWriterStoreEachSequenceOnce() throws InterruptedException {
    run(Workload.SHARED, 12, 1);
  }

  @Test
  @Tag("long")
  void noServerGetsAnEntryThatItsVersionLacks() throws InterruptedException {
    run(Workload.UPGRADE, 8, 1);
  }

  @ParameterizedTest
  @NullSource
  @EnumSource(
      names = {
        "EDITS",
        "BANK",
        "UPGRADE",
        "TIERS",
        "CODES",
        "FEED",
        "BANK_MIRROR",
        "EDITS_MIRROR",
        "SHARED",
        "SWARM"
      })
  @EnabledIfSystemProperty(named = "oncefs.test.seeds", matches = "\\d+")
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void manySeedsPassAndReachEveryRareBranch(Workload workload) throws InterruptedException {
    int seeds = Integer.getInteger("oncefs.test.seeds");
    Campaign campaign = run(workload, seeds, seeds / 50);
    if (seeds >= SEEDS_FOR_EVERY_BRANCH) {
      assertEquals(Set.of(), campaign.unreached(workload), "rare branches that no run has reached");
    }
  }

  /** Most of a run with tiers is spent moving chunks, however few the edits are. */
  private static int operationsOf(Workload workload) {
    if (workload == null) {
      return OPERATIONS;
    }
    return switch (workload) {
      case TIERS, CODES -> 10;
      case SWARM -> 30;
      default -> EDIT_OPERATIONS;
    };
  }

  private static Campaign run(Workload workload, int seeds, int repeated)
      throws InterruptedException {
    List<String> reports = new ArrayList<>();
    Campaign campaign =
        new Campaign(
            seed -> SimulationPlan.ofSeed(seed, workload, null, operationsOf(workload)),
            2,
            failed -> reports.add(failed.report()),
            progress -> {});
    campaign.run(1, seeds, repeated, 3);
    assertEquals(List.of(), reports);
    assertEquals(
        List.of(), campaign.nondeterministicSeeds(), "runs that depend on more than their seed");
    return campaign;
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
  void differentSeedsGiveDifferentRuns() {
    SimulationPlan plan = SimulationPlan.ofSeed(1, null, null, OPERATIONS);
    assertTrue(new Simulation(1, plan).run().trace() != new Simulation(2, plan).run().trace());
  }
}
