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

/** Runs whole simulated clusters, each from its own seed. */
class SimulationTest {
  private static final int OPERATIONS = 800;
  private static final int EDIT_OPERATIONS = 80;
  private static final int SEEDS_FOR_EVERY_BRANCH = 1_000;

  @Test
  void nothingAcknowledgedIsLostOrDoubled() throws InterruptedException {
    run(null, 30, 2);
  }

  @Test
  void editedFilesMatchTheModel() throws InterruptedException {
    run(Workload.EDITS, 10, 2);
  }

  @Test
  void everyTransferIsInBothFilesOnceOrInNeither() throws InterruptedException {
    run(Workload.BANK, 15, 2);
  }

  @Test
  void noServerGetsAnEntryThatItsVersionLacks() throws InterruptedException {
    run(Workload.UPGRADE, 12, 2);
  }

  @Test
  @Tag("long")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void manySeedsPassAndReachEveryRareBranch() throws InterruptedException {
    int seeds = Integer.getInteger("oncefs.test.seeds", 200);
    Campaign appends = run(null, seeds, seeds / 50);
    if (seeds >= SEEDS_FOR_EVERY_BRANCH) {
      assertEquals(Set.of(), appends.unseen(null), "rare branches that no run has come to");
    }
    assertEquals(Set.of(), run(Workload.EDITS, 150, 5).unseen(Workload.EDITS));
    assertEquals(Set.of(), run(Workload.BANK, 60, 3).unseen(Workload.BANK));
  }

  private static Campaign run(Workload workload, int seeds, int repeated)
      throws InterruptedException {
    List<String> reports = new ArrayList<>();
    Campaign campaign =
        new Campaign(
            seed ->
                SimulationPlan.ofSeed(
                    seed, workload, null, workload == null ? OPERATIONS : EDIT_OPERATIONS),
            2,
            failed -> reports.add(failed.report()),
            soFar -> {});
    campaign.run(1, seeds, repeated, 3);
    assertEquals(List.of(), reports);
    assertEquals(List.of(), campaign.unrepeated(), "runs that depend on more than their seed");
    return campaign;
  }

  @Test
  void bytesAreNotCalledCorruptWhileServersThatMayHaveThemAreAway() {
    SimulationPlan plan = new SimulationPlan(Workload.IMPATIENT, FaultMix.DAMAGE, OPERATIONS);
    assertEquals(List.of(), new Simulation(876, plan).run().anomalies());
  }

  @Test
  void anotherSeedIsAnotherRun() {
    SimulationPlan plan = SimulationPlan.ofSeed(1, null, null, OPERATIONS);
    assertTrue(new Simulation(1, plan).run().trace() != new Simulation(2, plan).run().trace());
  }
}
