package io.oncefs.master.leader.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.Fixture;
import io.oncefs.master.log.CommandLog;
import io.oncefs.master.log.LeaderInfo;
import io.oncefs.master.log.LeadershipListener;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.PeerStatus;
import io.oncefs.master.log.SubmitOutcomeUnknown;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.service.World;
import io.oncefs.master.tables.TableStore;
import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.sim.SimHost;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicationMonitorTest {
  /** Answers when the test does. */
  private static final class SlowLog implements CommandLog {
    private final CommandLog other;
    private final List<CompletableFuture<byte[]>> submitted = new ArrayList<>();

    SlowLog(CommandLog other) {
      this.other = other;
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      submitted.add(answer);
      return answer;
    }

    @Override
    public CompletableFuture<Void> linearize() {
      return other.linearize();
    }

    @Override
    public LeaderInfo leaderInfo() {
      return other.leaderInfo();
    }

    @Override
    public LogStatus status() {
      return other.status();
    }

    @Override
    public boolean isReadyLeader() {
      return true;
    }

    @Override
    public PeerStatus peerStatus() {
      return PeerStatus.ofTerm(1);
    }

    @Override
    public boolean hasRoom() {
      return true;
    }

    @Override
    public void listen(LeadershipListener listener) {
      other.listen(listener);
    }

    @Override
    public void close() {}
  }

  private static ReplicationMonitor desk(
      Proposer proposer, TableStore tables, EventLoop loop, Clock clock) {
    return new ReplicationMonitor(
        World.UPKEEP,
        proposer,
        new TableViews(tables),
        new Liveness(1, 1, clock.nanos()),
        loop,
        clock,
        (rows, row, leaving) -> true,
        (chunk, store) -> false);
  }

  /** Each look at it takes a millisecond. */
  private static final class SlowClock implements Clock {
    private long nanos;

    @Override
    public long nanos() {
      nanos += 1_000_000;
      return nanos;
    }

    @Override
    public long wallMillis() {
      return 0;
    }
  }

  @Test
  void onASlowMachineAStepLeavesTheLoopToOthersAndGoesOnByItself() {
    Fixture state = new Fixture();
    IntStream.rangeClosed(1, 3).forEach(each -> state.register(each, 1));
    for (int i = 0; i < 250; i++) {
      ChunkInfo tail = state.tail(state.create("/" + i), null);
      state.seal(tail.description().chunk(), Fixture.position(2, 10), 1, 2, 3);
    }
    World world = new World();
    EventLoop loop = world.host().newLoop("test");
    SlowClock clock = new SlowClock();
    Proposer proposer =
        new Proposer(
            new NodeId("m1"),
            world.members.get(0),
            loop,
            clock,
            new MasterMetrics(new MetricRegistry()));
    ReplicationMonitor desk = desk(proposer, state.tables(), loop, clock);
    clock.nanos += TimeUnit.MINUTES.toNanos(1);
    desk.tick();
    assertEquals(0, desk.summary().chunks(), "the round is not through");
    world.pass(3_000);
    assertEquals(250, desk.summary().chunks());
  }

  @Test
  void answersToAReignThatIsOverAreNotTakenForThoseOfTheNext() {
    World world = new World();
    world.startServer(1, 1);
    world.lead(2);
    world.ask(
        2,
        new MasterRequest.AssignDuty(World.store(1), AdminState.LEAVING, 0),
        MasterReply.Noted.class);
    world.quorum.elect(null);
    SimHost host = world.host();
    EventLoop loop = host.newLoop("test");
    SlowLog log = new SlowLog(world.members.get(0));
    Proposer proposer =
        new Proposer(
            new NodeId("m1"), log, loop, host.clock(), new MasterMetrics(new MetricRegistry()));
    ReplicationMonitor desk = desk(proposer, world.members.get(0).tables(), loop, host.clock());
    proposer.begin(0);
    world.pass(3_000);
    desk.tick();
    assertEquals(1, log.submitted.size(), "it has left");
    proposer.end();
    desk.end();
    proposer.begin(0);
    desk.tick();
    world.pass(3_000);
    desk.tick();
    assertEquals(2, log.submitted.size());
    log.submitted.get(0).completeExceptionally(new SubmitOutcomeUnknown("not led", null));
    world.pass(3_000);
    desk.tick();
    assertEquals(2, log.submitted.size(), "the last one is still under way");
    log.submitted.get(1).completeExceptionally(new SubmitOutcomeUnknown("not led", null));
    world.pass(3_000);
    desk.tick();
    assertEquals(3, log.submitted.size());
  }
}
