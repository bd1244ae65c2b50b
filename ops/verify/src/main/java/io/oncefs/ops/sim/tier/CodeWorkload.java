package io.oncefs.ops.sim.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.ImageStep;
import io.oncefs.master.model.Outcome;
import io.oncefs.master.model.Result;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimServer;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.ErasureCode;
import java.util.List;

/**
 * Runs the workload of the tiers with erasure codes, and checks where their fragments are after
 * each change.
 */
public final class CodeWorkload extends TierWorkload {
  private static final long SECOND = 1_000_000_000L;

  private boolean checkDue;

  public CodeWorkload(SimCluster cluster, Run run, int changes) {
    super(cluster, run, changes, tiers(cluster));
  }

  /** Some runs also move chunks between a code and a bucket. */
  private static List<String> tiers(SimCluster cluster) {
    if (cluster.servers.size() >= 9) {
      return List.of("6+3", "3+2");
    }
    return cluster.scheduler.random().nextInt(3) == 0 ? List.of("3+2", "cold") : List.of("3+2");
  }

  @Override
  public void setUp(SimClient client) {
    while (cluster.read(rows -> new Registry(rows).all().size()) < cluster.servers.size()) {
      run.stepFor(SECOND / 20, "the chunkservers to register");
    }
    super.setUp(client);
  }

  /** Stripes are written only seconds after their chunks, and must meet the faults too. */
  @Override
  public long furtherFaultNanos() {
    return cluster.scheduler.random().nextLong(4 * SECOND, 20 * SECOND);
  }

  @Override
  void count(Command command, Outcome outcome) {
    if (!(outcome.result() instanceof Result.Cleared applied) || applied.rows() == 0) {
      return;
    }
    if (command instanceof Command.ChangeImages change
        && ErasureCode.named(change.steps().get(0).tier()) != null) {
      count(change.steps().get(0));
    } else if (command instanceof Command.PlanCopies copies) {
      copies.plans().forEach(each -> countCopy(each.chunk()));
    } else if (command instanceof Command.DismissReplica dismissal
        && dismissal.keep() == 0
        && isFragment(dismissal.chunk())) {
      hit(CoverageProbe.FRAGMENT_DAMAGED);
    }
    if (!checkDue) {
      checkDue = true;
      cluster.scheduler.after(
          SECOND / 10,
          () -> {
            checkDue = false;
            cluster.read(rows -> TierCheck.sharedChunkservers(rows, false)).forEach(run::anomaly);
          });
    }
  }

  private void count(ImageStep step) {
    switch (step.kind()) {
      case RELEASE -> hit(CoverageProbe.STRIPE_RELEASE);
      case CANCEL -> hit(CoverageProbe.STRIPE_CANCEL);
      case DROP -> hit(CoverageProbe.STRIPE_DROP);
      case DAMAGED -> hit(CoverageProbe.STRIPE_DAMAGED);
      case ADOPT ->
          hit(
              step.fragments().stream().allMatch(each -> each.replica() != null)
                  ? CoverageProbe.STRIPE_ADOPT
                  : CoverageProbe.STRIPE_ADOPT_DEGRADED);
      default -> {}
    }
  }

  private boolean isFragment(ChunkId chunk) {
    ChunkRow row = cluster.read(rows -> new ChunkIndex(rows).row(chunk));
    return row != null && row.isFragment();
  }

  private void countCopy(ChunkId chunk) {
    ChunkRow row = cluster.read(rows -> new ChunkIndex(rows).row(chunk));
    if (row == null || !row.isFragment()) {
      return;
    }
    SimServer source =
        cluster.servers.stream()
            .filter(each -> each.isUp() && row.isValid(each.id()))
            .findFirst()
            .orElse(null);
    if (source == null) {
      hit(CoverageProbe.FRAGMENT_REBUILT);
    } else {
      hit(
          cluster.read(rows -> new Registry(rows).isRetiring(source.id()))
              ? CoverageProbe.FRAGMENT_EVACUATED
              : CoverageProbe.FRAGMENT_MOVED);
    }
  }

  private void hit(CoverageProbe probe) {
    cluster.coverage().counts().hit(probe);
  }
}
