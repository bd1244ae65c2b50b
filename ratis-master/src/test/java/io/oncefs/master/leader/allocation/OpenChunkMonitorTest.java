package io.oncefs.master.leader.allocation;

import static io.oncefs.master.service.World.store;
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
import io.oncefs.master.policy.Placement.Site;
import io.oncefs.master.service.World;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.runtime.sim.SimHost;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Ten open chunks on three servers, four of them looked at in one look. */
class OpenChunkMonitorTest {
  private static final int PER_LOOK = 4;
  private static final List<StoreId> STORES = List.of(store(1), store(2), store(3));

  private final World world = new World();
  private final SimHost host = world.host();
  private final TableViews views = new TableViews(world.members.get(0).tables());
  private final Liveness liveness =
      new Liveness(Long.MAX_VALUE / 8, Long.MAX_VALUE / 256, host.clock().nanos());
  private final List<ChunkId> tails = new ArrayList<>();
  private ServerLoad sites;
  private OpenChunkMonitor round;

  @BeforeEach
  void tenTails() {
    for (int number = 1; number <= 3; number++) {
      world.startServer(number, 1);
      liveness.onHeartbeat(
          new HeartbeatReport(store(number), new Generation(1), 1L << 40, 1L << 39, 0, 4),
          host.clock().nanos());
    }
    for (int i = 0; i < 10; i++) {
      tails.add(world.tailAt("/f" + i, 7).description().chunk());
    }
    Proposer proposer =
        new Proposer(
            new NodeId("m1"),
            world.members.get(0),
            host.newLoop("test"),
            host.clock(),
            new MasterMetrics(new MetricRegistry()));
    proposer.begin(0);
    sites = new ServerLoad(proposer, views, liveness, host.clock(), host.entropy());
    round = new OpenChunkMonitor(proposer, liveness, sites, host.clock(), chunk -> false);
    round.begin();
  }

  private List<ChunkId> look(int max) {
    return views.read(rows -> round.scan(rows, PER_LOOK, max)).stream()
        .map(OverdueChunk::chunk)
        .toList();
  }

  private void delete(int file) {
    STORES.forEach(world.servers::silence);
    world.ask(
        world.leader(),
        new MasterRequest.Delete(world.freshRequest(), "/f" + file, false),
        MasterReply.Deleted.class);
  }

  @Test
  void whatHasToEndIsFoundHoweverManyAreOlder() {
    delete(9);
    assertEquals(List.of(), look(100));
    assertEquals(List.of(), look(100));
    assertEquals(List.of(tails.get(9)), look(100));
    assertEquals(List.of(), look(100), "it begins with the oldest again");
  }

  @Test
  void aLookThatFindsMoreThanThereIsRoomForIsGoneOnWith() {
    delete(0);
    delete(1);
    delete(3);
    assertEquals(List.of(tails.get(0), tails.get(1)), look(2));
    assertEquals(List.of(tails.get(3)), look(2));
  }

  @Test
  void serversHaveWhatAWholeRoundHasCounted() {
    look(100);
    look(100);
    assertEquals(List.of(0, 0, 0), replicas());
    look(100);
    assertEquals(List.of(10, 10, 10), replicas());
    look(100);
    assertEquals(List.of(10, 10, 10), replicas());
  }

  @Test
  void whatIsSealedWhileARoundIsUnderWayIsNotCounted() {
    look(100);
    sites.sealed(tails.get(0), STORES);
    look(100);
    look(100);
    assertEquals(List.of(9, 9, 9), replicas());
  }

  private List<Integer> replicas() {
    return views.read(sites::live).stream().map(Site::openChunks).toList();
  }
}
