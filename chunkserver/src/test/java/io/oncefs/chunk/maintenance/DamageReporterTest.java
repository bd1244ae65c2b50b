package io.oncefs.chunk.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Inspected;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.MasterReply.Noted;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.ReportDamage;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DamageReporterTest {
  private static final StoreId STORE = new StoreId(new Id128(0, 1));
  private static final ChunkId CHUNK = new ChunkId(12);

  private final SimScheduler scheduler = new SimScheduler(1);
  private final EventLoop loop = new SimHost(scheduler, new FailOnFault()).newLoop("control");
  private final List<MasterRequest> requests = new ArrayList<>();
  private final LeaderClient leader =
      new LeaderClient(
          loop,
          (master, request, timeoutNanos, listener) -> {
            requests.add(request);
            listener.onReply(new Noted());
          },
          List.of("master"));
  private ChunkReply localReply = new Refused(Refused.Code.CORRUPT, 0, "a flipped bit");
  private final DamageReporter reporter =
      new DamageReporter(loop, leader, STORE, (inspect, answer) -> answer.accept(localReply));

  private void advanceSeconds(long seconds) {
    boolean[] elapsed = new boolean[1];
    scheduler.after(TimeUnit.SECONDS.toNanos(seconds), () -> elapsed[0] = true);
    while (!elapsed[0]) {
      scheduler.step();
    }
  }

  @Test
  void reportsADamagedReplicaOncePerMinuteUntilItIsDropped() {
    for (int i = 0; i < 100; i++) {
      reporter.damaged(CHUNK);
    }
    advanceSeconds(150);
    localReply = new Inspected(ReplicaState.ABSENT, Position.ZERO, 0, null);
    advanceSeconds(600);
    ReportDamage report = new ReportDamage(CHUNK, STORE);
    assertEquals(List.of(report, report, report), requests);
  }

  @Test
  void reportsOnlyTwiceIfTheReplicaProvesIntact() {
    reporter.damaged(CHUNK);
    reporter.intact(CHUNK);
    advanceSeconds(600);
    assertEquals(2, requests.size());
  }

  @Test
  void newDamageOverridesAnIntactVerification() {
    reporter.damaged(CHUNK);
    reporter.intact(CHUNK);
    reporter.damaged(CHUNK);
    advanceSeconds(270);
    assertEquals(5, requests.size());
  }

  @Test
  void aLargeBacklogDoesNotBlockNewReports() {
    for (int i = 0; i < 20_000; i++) {
      reporter.damaged(new ChunkId(100 + i));
    }
    advanceSeconds(30);
    assertEquals(10_000, requests.size());
    advanceSeconds(120);
    reporter.damaged(CHUNK);
    advanceSeconds(1);
    assertTrue(requests.contains(new ReportDamage(CHUNK, STORE)));
  }
}
