package io.oncefs.ops.sim.upgrade;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.write.AppendSession;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.model.command.Command;
import io.oncefs.ops.sim.actor.Actor;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.Fault;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimNode;
import io.oncefs.ops.sim.cluster.SimVersions;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.FileChange.SetModified;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Starts a cluster with the previous release, and upgrades its servers in a random order. Meanwhile
 * clients make changes, and try to raise the level. It must not be raised while a server has the
 * previous release, and nothing else may be logged before the floor is reached.
 */
public final class UpgradeWorkload extends ActorWorkload {
  private static final String DIRECTORY = "/upgrade";
  private static final String FILE = DIRECTORY + "/file";
  private static final long SECOND = 1_000_000_000L;

  /** A master with a fast clock often takes a chunkserver with a slow one for silent. */
  private static final int RAISES_MAX = 30;

  private final SimVersions versions;
  private boolean atFloor;

  /** Installs the previous release, so the cluster must not have started. */
  public UpgradeWorkload(SimCluster cluster, Run run, int attempts, Set<Fault> faults) {
    super(cluster, run, attempts);
    this.versions = cluster.network.versions;

    cluster.masters.forEach(each -> versions.installPrevious(each.address));
    // The masters rightly ignore a store that has left or has not registered yet.
    if (!faults.contains(Fault.LOSE_DISK) && !faults.contains(Fault.ASSIGN_DUTY)) {
      cluster.servers.forEach(each -> versions.installPrevious(each.address));
    }
    observe((command, outcome) -> requireSupport(command));
  }

  private void requireSupport(Command command) {
    if (command instanceof Command.RaiseFeatureLevel raise) {
      atFloor |= raise.level().includes(FeatureLevel.FLOOR);
      for (SimNode each : cluster.allNodes()) {
        if (!versions.supportedAt(each.address).includes(raise.level())) {
          run.anomaly(command + " was logged, which " + each + " does not support");
        }
      }
    } else if (!atFloor) {
      run.anomaly(command + " was logged below the lowest feature level that is served");
    }
  }

  @Override
  public void setUp(SimClient client) {
    change(client, id -> new MasterRequest.CreateFile(id, FILE, FileOptions.DEFAULT, true, true));
    run.await(client.session().pause(3 * SECOND), "every chunkserver to register");
  }

  @Override
  protected List<Actor> actors(SimClient client, int index) {
    return List.of(new Operator(client));
  }

  private List<SimNode> outdated() {
    return cluster.allNodes().stream()
        .filter(each -> versions.supportedAt(each.address) != FeatureLevel.LATEST)
        .toList();
  }

  private void upgrade(SimNode node) {
    node.kill();
    versions.upgrade(node.address);
    node.start();
  }

  /** Upgrades a server, or makes a call that must work or say that an upgrade is required. */
  private final class Operator extends Actor {
    Operator(SimClient client) {
      super(UpgradeWorkload.this, client);
    }

    @Override
    protected void act() {
      attempted();
      switch (random.nextInt(5)) {
        case 0 ->
            expect(session().change(id -> new SetModified(id, FILE, 1), MasterReply.Status.class));
        case 1 ->
            expect(
                session()
                    .change(
                        id -> new BeginTransaction(id, "upgrade", 1, 1_000),
                        MasterReply.Transaction.class));
        case 2, 3 -> expect(raise(session()));
        default -> {
          List<SimNode> candidates = outdated().stream().filter(SimNode::isRunning).toList();
          if (!candidates.isEmpty()) {
            upgrade(candidates.get(random.nextInt(candidates.size())));
          }
          next();
        }
      }
    }

    private void expect(CompletableFuture<?> call) {
      then(
          call,
          done -> next(),
          failure -> {
            Failure.Kind kind = failure.kind();
            if (kind != Failure.Kind.UPGRADE_REQUIRED
                && kind != Failure.Kind.UNAVAILABLE
                && kind != Failure.Kind.DEADLINE_EXCEEDED) {
              run.anomaly("a call during the upgrade failed: " + failure);
            }
            next();
          });
    }
  }

  private static CompletableFuture<MasterReply.Noted> raise(ClusterSession session) {
    return session.ask(
        new MasterRequest.RaiseFeatureLevel(FeatureLevel.LATEST), MasterReply.Noted.class);
  }

  /** Finishes the upgrade. */
  public void finish() {
    SimClient client = cluster.addClient(() -> {});
    client.start();
    outdated().forEach(this::upgrade);
    run.await(client.session().pause(15 * SECOND), "heartbeats");
    boolean raised = false;
    for (int tries = cluster.clocksDiffer ? RAISES_MAX : 1; !raised && tries > 0; tries--) {
      raised =
          run.await(
              raise(client.session()).handle((done, refused) -> refused == null),
              "an answer to the raise");
      run.stepFor(cluster.scheduler.random().nextLong(SECOND), "heartbeats");
    }
    checks().completeUnless(!raised, Excuse.UPGRADE_BLOCKED);
    // A lost store that is not forgotten yet keeps the level down.
    if (!raised && !cluster.hasLostDisks()) {
      run.anomaly("the feature level cannot be raised although every server is upgraded");
    }
  }

  @Override
  public void settle(SimClient client) {
    seal(client, FILE);
    requireStableModificationTime(client);
  }

  /** A copy seals the tail of its source and leaves the source's time alone. */
  private void requireStableModificationTime(SimClient client) {
    ClusterSession session = client.session();
    FileId file = stat(session).file();
    AppendSession appender =
        run.await(session.appender(file, SimClient.WRITER_SETTINGS), "an appender");
    run.await(
        appender.append(0, Slice.of(new byte[] {1}), ChunkRequest.AppendRecord.ANY_LENGTH),
        "an append");
    session.close(appender);
    long appended = run.await(session.measure(file, 30 * SECOND), "the length").appendedMillis();
    long shown = Math.max(appended, stat(session).modifiedMillis());
    run.await(session.pause(SECOND), "a second to pass");
    change(client, id -> new FileChange.Clone(id, DIRECTORY + "/copy", FILE));
    long after = stat(session).modifiedMillis();
    if (after != shown) {
      run.anomaly(
          "a copy moved the modification time of its source from " + shown + " to " + after);
    }
  }

  private FileStatus stat(ClusterSession session) {
    return run.await(session.ask(new MasterRequest.Stat(FILE), MasterReply.Status.class), "a stat")
        .status();
  }

  @Override
  public void check(SimClient client) {
    runFinalChecks();
  }

  @Override
  public void deleteAll(SimClient client) {
    delete(client, DIRECTORY);
  }
}
