package io.oncefs.ops.sim;

import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.actor.Disruption;
import io.oncefs.ops.sim.actor.PromotedCopy;
import io.oncefs.ops.sim.actor.SwitchableWorkload;
import io.oncefs.ops.sim.bank.BankWorkload;
import io.oncefs.ops.sim.cluster.SimArchive;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.consume.ConsumerWorkload;
import io.oncefs.ops.sim.coverage.Feature;
import io.oncefs.ops.sim.edit.EditWorkload;
import io.oncefs.ops.sim.edit.FeedWorkload;
import io.oncefs.ops.sim.flood.FloodWorkload;
import io.oncefs.ops.sim.lock.LockWorkload;
import io.oncefs.ops.sim.mirror.LiveSwitchover;
import io.oncefs.ops.sim.nemesis.Nemesis;
import io.oncefs.ops.sim.reuse.ReuseWorkload;
import io.oncefs.ops.sim.shared.SharedWriterWorkload;
import io.oncefs.ops.sim.tier.LiveRestore;
import io.oncefs.ops.sim.tier.RestoreWorkload;
import io.oncefs.ops.sim.tier.TierWorkload;
import io.oncefs.ops.sim.time.TimeWorkload;
import io.oncefs.ops.sim.upgrade.UpgradeWorkload;
import io.oncefs.runtime.FaultHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The workloads of a scenario's features, which run side by side on one cluster. */
final class Applications {
  private final List<ActorWorkload> all = new ArrayList<>();
  private final @Nullable UpgradeWorkload upgrade;
  private final @Nullable ConsumerWorkload consumers;
  private final @Nullable RestoreWorkload restore;

  /** The cluster must not have started. */
  Applications(
      long seed,
      Scenario scenario,
      SimulationPlan plan,
      SimCluster cluster,
      ActorWorkload.Run run) {
    int operations = plan.operations();
    Set<Feature> features = scenario.features();
    upgrade =
        scenario.has(Feature.UPGRADE)
            ? add(new UpgradeWorkload(cluster, run, operations, scenario.faults()))
            : null;

    Supplier<String> paths = () -> "/";
    if (scenario.has(Feature.FILES)) {
      EditWorkload files =
          add(
              scenario.has(Feature.FEEDS)
                  ? new FeedWorkload(cluster, run, operations, features)
                  : new EditWorkload(cluster, run, operations, features));
      paths = files::anyPathOrDirectory;
    }
    if (scenario.has(Feature.BANK)) {
      add(new BankWorkload(cluster, run, operations));
    }
    if (scenario.has(Feature.SHARED_WRITERS)) {
      add(new SharedWriterWorkload(cluster, run, operations));
    }
    consumers =
        scenario.has(Feature.CONSUMERS)
            ? add(new ConsumerWorkload(cluster, run, operations))
            : null;
    if (scenario.has(Feature.FLOOD)) {
      add(new FloodWorkload(cluster, run, operations));
    }
    if (scenario.has(Feature.REUSE)) {
      add(new ReuseWorkload(cluster, run, operations));
    }
    if (scenario.has(Feature.TIMES)) {
      add(new TimeWorkload(cluster, run, operations));
    }
    if (scenario.has(Feature.LOCKS)) {
      // Readers that start at a time rely on the servers' clocks.
      add(new LockWorkload(cluster, run, operations, !scenario.has(Feature.TIMES)));
    }
    TierWorkload tiers = null;
    if (scenario.has(Feature.TIERS) || scenario.has(Feature.CODES)) {
      tiers = add(new TierWorkload(cluster, run, features, paths));
      add(tiers.keys());
    }
    boolean strands = plan.workload() == Workload.TIERS && scenario.faults().isEmpty();
    restore =
        scenario.has(Feature.RESTORE)
            ? add(new RestoreWorkload(cluster, run, tiers, List.copyOf(all), strands))
            : null;
  }

  private <W extends ActorWorkload> W add(W workload) {
    all.add(workload);
    return workload;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  void setUp(SimClient client) {
    all.forEach(each -> each.setUp(client));
  }

  /** Adds a restore under all workloads; see {@link LiveRestore}. */
  Disruption addRestore(
      SimClient client, ActorWorkload.Run run, Nemesis nemesis, @Nullable SimArchive archive) {
    if (consumers != null) {
      consumers.startConsumer(client);
    }
    return add(new LiveRestore(client.cluster, run, nemesis, archive, List.copyOf(all)));
  }

  /** Adds a switchover of one of the workloads that can follow it. */
  Disruption addSwitchover(SimCluster second, ActorWorkload.Run run, FaultHandler faults) {
    List<SwitchableWorkload> candidates =
        all.stream()
            .filter(SwitchableWorkload.class::isInstance)
            .map(SwitchableWorkload.class::cast)
            .toList();
    SwitchableWorkload chosen =
        candidates.get(second.scheduler.random().nextInt(candidates.size()));
    return add(new LiveSwitchover(chosen, second, run, faults));
  }

  void allowAttempts(int attempts) {
    all.forEach(each -> each.allowAttempts(attempts));
  }

  /** See {@link ActorWorkload#addActors}. */
  Runnable addActors(SimClient client, int index) {
    List<Runnable> starts = all.stream().map(each -> each.addActors(client, index)).toList();
    return () -> starts.forEach(Runnable::run);
  }

  boolean hasAttemptsLeft() {
    for (ActorWorkload each : all) {
      if (each.hasAttemptsLeft()) {
        return true;
      }
    }
    return false;
  }

  long furtherFaultNanos() {
    return all.stream().mapToLong(ActorWorkload::furtherFaultNanos).max().orElse(0);
  }

  boolean isBusy() {
    return all.stream().anyMatch(ActorWorkload::isBusy);
  }

  /** Finishes an upgrade, before the final checks need operations of later levels. */
  void finishUpgrade() {
    if (upgrade != null) {
      upgrade.finish();
    }
  }

  /** Continues the workloads that can fail over, on the promoted copy. */
  void continueOnMirror(PromotedCopy copy) {
    if (consumers != null) {
      consumers.continueOnMirror(copy);
    }
  }

  /** Has the tail of a file sealed. */
  void seal(SimClient client, String path) {
    all.get(0).seal(client, path);
  }

  void settle(SimClient client) {
    all.forEach(each -> each.settle(client));
  }

  void check(SimClient client) {
    all.forEach(each -> each.check(client));
  }

  /** Restores the masters if the scenario says so, and returns whether it did. */
  boolean restore(SimClient client) {
    if (restore != null) {
      restore.restore(client);
    }
    return restore != null;
  }

  void deleteAll(SimClient client) {
    all.forEach(each -> each.deleteAll(client));
  }
}
