package io.oncefs.ops.sim.cluster;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.oncefs.common.CopySlots;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.archive.ArchiveStatus;
import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.core.Invariants;
import io.oncefs.master.core.MasterState;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.service.MasterNode;
import io.oncefs.master.service.NodeSettings;
import io.oncefs.master.service.NodeStatus;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.ReadView;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.memory.MemoryTables;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.runtime.FaultHandler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A master and its disk. */
public final class SimMaster extends SimNode {
  /** How long nothing expires in a tree after its lock was weakened. */
  public static final long LOCK_GRACE_MILLIS = 2_000;

  private static final FileOptions DEFAULTS = new FileOptions(3, 2, 64 << 10);

  private final SimCluster cluster;
  private final NodeId id;
  private MemoryTables.Observed disk = MemoryTables.observed();
  private final MetricRegistry metrics = new MetricRegistry();
  private @Nullable SimCommandLog log;
  private @Nullable MasterNode running;
  private AppliedPosition checked = AppliedPosition.NOTHING;

  SimMaster(SimCluster cluster, int number, double clockRate, FaultHandler faults) {
    super(cluster.network, "m" + number + ":1", clockRate, faults);
    this.cluster = cluster;
    this.id = new NodeId("m" + number);
    metrics.register(
        "master.requests-delayed",
        new Counter() {
          @Override
          public void inc() {
            cluster.coverage().counts().hit(CoverageProbe.FLOOD_CHANGE_DELAYED);
          }
        });
  }

  public TableStore tables() {
    return disk.tables();
  }

  /** Returns a view for a checker. It leaves the master's row cache as it is. */
  public ReadView observe() {
    return disk.uncached().get();
  }

  /** Rebuilds the tables from the log, and marks them as restored. */
  void restore(long floor, boolean replacesOriginal) {
    disk = MemoryTables.observed();
    TableStore tables = tables();
    checked = AppliedPosition.NOTHING;
    MasterState state = new MasterState(tables);
    for (int i = 0; i < cluster.raft.size(); i++) {
      SimRaft.Entry entry = cluster.raft.entry(i);
      AppliedPosition position = new AppliedPosition(entry.term(), i);
      boolean last = i == cluster.raft.size() - 1;
      tables.apply(
          position,
          () -> {
            state.apply(position, entry.command().toBytes());
            if (last) {
              state.skipIdsAfterRestore(floor);
            }
            if (last && replacesOriginal) {
              state.confirmRestore();
            }
          });
    }
  }

  @Override
  void boot(SimProcess started) {
    TableStore tables = tables();
    SimCommandLog opened =
        new SimCommandLog(cluster.raft, id, started.host(), tables, new MasterState(tables)::apply);
    log = opened;
    Map<NodeId, String> addresses = new LinkedHashMap<>();
    for (String each : cluster.masterAddresses) {
      addresses.put(new NodeId(each.substring(0, each.indexOf(':'))), each);
    }
    NodeSettings settings =
        new NodeSettings(
            id,
            cluster.id,
            addresses::get,
            "simulated",
            DEFAULTS,
            10_000,
            1_000,
            VoteTimeouts.DEFAULT,
            new MaintenanceSettings(
                3_000,
                LOCK_GRACE_MILLIS,
                12_000,
                4,
                cluster.manyLogs ? MaintenanceSettings.COPY_SLOTS : CopySlots.BY_COUNT,
                10_000,
                SimServer.BALANCE_THRESHOLD),
            cluster.smallQueues ? SimCluster.SMALL_QUEUE_REQUESTS : NodeSettings.QUEUED_CHANGES_MAX,
            "");
    MasterNode node =
        new MasterNode(
            settings,
            started.host(),
            network.chunkCalls(started),
            network.masterCalls(started),
            opened,
            tables,
            new MasterMetrics(metrics),
            cluster.archive == null ? null : cluster.archive.settings(this));
    running = node;
    started.serve(node);
    node.start();
    cluster.raft.join(opened);
  }

  /** Returns its status if it leads and has scanned all chunks; otherwise null. */
  public @Nullable NodeStatus statusIfLeading() {
    MasterNode node = running;
    return node != null && log != null && log.isReadyLeader() && node.status().counted()
        ? node.status()
        : null;
  }

  /**
   * Returns the current status of its archive if it is the elected leader. A deposed one may not
   * know that yet.
   */
  ArchiveStatus archiveIfElected() {
    MasterNode node = running;
    return node != null && log != null && log.equals(cluster.raft.leader())
        ? node.archiveStatus()
        : ArchiveStatus.NONE;
  }

  /** Does what {@code metadata report --stop-waiting} does, if this master leads. */
  public void endSalvageIfLeading() {
    MasterNode node = running;
    if (node != null && log != null && log.isReadyLeader()) {
      var _ = node.endSalvage();
    }
  }

  /**
   * Returns the violated invariants between its tables. Skips the check if nothing was applied
   * since the last call.
   */
  public List<String> brokenInvariants() {
    try (ReadView view = tables().view()) {
      if (view.position().equals(checked)) {
        return List.of();
      }
      checked = view.position();
      return Invariants.broken(view::rows);
    }
  }

  /** Returns the number of chunks that it sealed for an expired lease, across all restarts. */
  public long sealsForExpiredLeases() {
    Timer timer = metrics.getTimers().get("master.seals{cause=lease_expired}");
    return timer == null ? 0 : timer.getCount();
  }

  @Override
  void crash() {
    SimCommandLog crashed = log;
    log = null;
    running = null;
    if (crashed != null) {
      cluster.raft.leave(crashed);
    }
  }
}
