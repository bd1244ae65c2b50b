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
  private final List<MasterRequest> asked = new ArrayList<>();
  private final LeaderClient leader =
      new LeaderClient(
          loop,
          (master, request, timeoutNanos, listener) -> {
            asked.add(request);
            listener.onReply(new Noted());
          },
          List.of("master"));
  private ChunkReply here = new Refused(Refused.Code.CORRUPT, 0, "a flipped bit");
  private final DamageReporter reports =
      new DamageReporter(loop, leader, STORE, (inspect, answer) -> answer.accept(here));

  private void pass(long seconds) {
    boolean[] over = new boolean[1];
    scheduler.after(TimeUnit.SECONDS.toNanos(seconds), () -> over[0] = true);
    while (!over[0]) {
      scheduler.step();
    }
  }

  @Test
  void aDamagedReplicaIsReportedEveryMinuteUntilItIsGoneHoweverManyMeetIt() {
    for (int i = 0; i < 100; i++) {
      reports.damaged(CHUNK);
    }
    pass(150);
    here = new Inspected(ReplicaState.ABSENT, Position.ZERO, 0, null);
    pass(600);
    ReportDamage report = new ReportDamage(CHUNK, STORE);
    assertEquals(List.of(report, report, report), asked);
  }

  @Test
  void whatWasReadWholeIsReportedTwiceAndNoMore() {
    reports.damaged(CHUNK);
    reports.intact(CHUNK);
    pass(600);
    assertEquals(2, asked.size());
  }

  @Test
  void damageThatIsMetAgainOutweighsThat() {
    reports.damaged(CHUNK);
    reports.intact(CHUNK);
    reports.damaged(CHUNK);
    pass(270);
    assertEquals(5, asked.size());
  }

  @Test
  void howeverMuchDamageStaysMoreCanBeReported() {
    for (int i = 0; i < 20_000; i++) {
      reports.damaged(new ChunkId(100 + i));
    }
    pass(30);
    assertEquals(10_000, asked.size());
    pass(120);
    reports.damaged(CHUNK);
    pass(1);
    assertTrue(asked.contains(new ReportDamage(CHUNK, STORE)));
  }
}
