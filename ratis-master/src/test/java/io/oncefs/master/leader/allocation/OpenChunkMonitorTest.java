package io.oncefs.master.leader.allocation;

import static io.oncefs.master.service.MasterCluster.store;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.policy.HeartbeatReport;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.policy.OverdueChunk;
import io.oncefs.master.policy.Placement.Target;
import io.oncefs.master.service.MasterCluster;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.runtime.sim.SimHost;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Scans ten open chunks on three servers, four chunks per step. */
class OpenChunkMonitorTest {
  private static final int PER_STEP = 4;
  private static final List<StoreId> STORES = List.of(store(1), store(2), store(3));

  private final MasterCluster cluster = new MasterCluster();
  private final SimHost host = cluster.host();
  private final TableViews views = new TableViews(cluster.members.get(0).tables());
  private final Liveness liveness =
      new Liveness(Long.MAX_VALUE / 8, Long.MAX_VALUE / 256, host.clock().nanos());
  private final List<ChunkId> tails = new ArrayList<>();
  private ServerLoad serverLoad;
  private OpenChunkMonitor monitor;

  @BeforeEach
  void tenTails() {
    for (int number = 1; number <= 3; number++) {
      cluster.startServer(number, 1);
      liveness.onHeartbeat(
          new HeartbeatReport(store(number), new Generation(1), 1L << 40, 1L << 39, 0, 4),
          host.clock().nanos());
    }
    for (int i = 0; i < 10; i++) {
      tails.add(cluster.tailAt("/f" + i, 7).description().chunk());
    }
    Proposer proposer =
        new Proposer(
            new NodeId("m1"),
            cluster.members.get(0),
            host.newLoop("test"),
            host.clock(),
            new MasterMetrics(new MetricRegistry()));
    proposer.begin(0);
    serverLoad = new ServerLoad(proposer, views, liveness, host.clock(), host.entropy());
    monitor = new OpenChunkMonitor(proposer, liveness, serverLoad, host.clock(), chunk -> false);
    monitor.begin();
  }

  private List<ChunkId> scan(int max) {
    return views.read(rows -> monitor.scan(rows, PER_STEP, max)).stream()
        .map(OverdueChunk::chunk)
        .toList();
  }

  private void delete(int file) {
    STORES.forEach(cluster.servers::silence);
    cluster.ask(
        cluster.leader(),
        new MasterRequest.Delete(cluster.freshRequest(), "/f" + file, false),
        MasterReply.Deleted.class);
  }

  @Test
  void findsAnOverdueChunkAfterManyOlderOnes() {
    delete(9);
    assertEquals(List.of(), scan(100));
    assertEquals(List.of(), scan(100));
    assertEquals(List.of(tails.get(9)), scan(100));
    assertEquals(List.of(), scan(100), "it begins with the oldest again");
  }

  @Test
  void resumesAStepThatReachedItsLimit() {
    delete(0);
    delete(1);
    delete(3);
    assertEquals(List.of(tails.get(0), tails.get(1)), scan(2));
    assertEquals(List.of(tails.get(3)), scan(2));
  }

  @Test
  void updatesTheLoadAfterACompletePass() {
    scan(100);
    scan(100);
    assertEquals(List.of(0, 0, 0), replicas());
    scan(100);
    assertEquals(List.of(10, 10, 10), replicas());
    scan(100);
    assertEquals(List.of(10, 10, 10), replicas());
  }

  @Test
  void doesNotCountAChunkSealedDuringAPass() {
    scan(100);
    serverLoad.sealed(tails.get(0), STORES);
    scan(100);
    scan(100);
    assertEquals(List.of(9, 9, 9), replicas());
  }

  private List<Integer> replicas() {
    return views.read(serverLoad::live).stream().map(Target::openChunks).toList();
  }
}
