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
import io.oncefs.master.service.MasterCluster;
import io.oncefs.master.tables.TableStore;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.rpc.ChunkCalls;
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
  /** Completes a command only when the test says so. */
  private static final class SlowLog implements CommandLog {
    private final CommandLog delegate;
    private final List<CompletableFuture<byte[]>> submitted = new ArrayList<>();

    SlowLog(CommandLog delegate) {
      this.delegate = delegate;
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      submitted.add(answer);
      return answer;
    }

    @Override
    public CompletableFuture<Void> linearize() {
      return delegate.linearize();
    }

    @Override
    public LeaderInfo leaderInfo() {
      return delegate.leaderInfo();
    }

    @Override
    public LogStatus status() {
      return delegate.status();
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
      delegate.listen(listener);
    }

    @Override
    public void close() {}
  }

  private static ReplicationMonitor monitor(
      Proposer proposer, TableStore tables, EventLoop loop, Clock clock) {
    TableViews views = new TableViews(tables);
    Liveness liveness = new Liveness(1, 1, clock.nanos());
    ChunkCalls calls = (to, request, timeoutNanos, listener) -> {};
    return new ReplicationMonitor(
        MasterCluster.MAINTENANCE,
        proposer,
        views,
        liveness,
        calls,
        loop,
        clock,
        (rows, row, leaving) -> true,
        new SuspectReplicas(
            proposer,
            views,
            liveness,
            calls,
            loop,
            clock,
            new MasterMetrics(new MetricRegistry()),
            store -> {},
            chunk -> {}));
  }

  /** Advances by a millisecond on each reading. */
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
  void aSlowStepYieldsTheLoopAndResumes() {
    Fixture state = new Fixture();
    IntStream.rangeClosed(1, 3).forEach(each -> state.register(each, 1));
    for (int i = 0; i < 250; i++) {
      ChunkInfo tail = state.tail(state.create("/" + i), null);
      state.seal(tail.description().chunk(), Fixture.position(2, 10), 1, 2, 3);
    }
    MasterCluster cluster = new MasterCluster();
    EventLoop loop = cluster.host().newLoop("test");
    SlowClock clock = new SlowClock();
    Proposer proposer =
        new Proposer(
            new NodeId("m1"),
            cluster.members.get(0),
            loop,
            clock,
            new MasterMetrics(new MetricRegistry()));
    ReplicationMonitor monitor = monitor(proposer, state.tables(), loop, clock);
    clock.nanos += TimeUnit.MINUTES.toNanos(1);
    monitor.tick();
    assertEquals(0, monitor.summary().chunks(), "the round is incomplete");
    cluster.advance(3_000);
    assertEquals(250, monitor.summary().chunks());
  }

  @Test
  void ignoresResultsFromAnEarlierLeadership() {
    MasterCluster cluster = new MasterCluster();
    cluster.startServer(1, 1);
    cluster.lead(2);
    cluster.ask(
        2,
        new MasterRequest.AssignDuty(MasterCluster.store(1), AdminState.LEAVING, 0),
        MasterReply.Noted.class);
    cluster.quorum.elect(null);
    SimHost host = cluster.host();
    EventLoop loop = host.newLoop("test");
    SlowLog log = new SlowLog(cluster.members.get(0));
    Proposer proposer =
        new Proposer(
            new NodeId("m1"), log, loop, host.clock(), new MasterMetrics(new MetricRegistry()));
    ReplicationMonitor monitor =
        monitor(proposer, cluster.members.get(0).tables(), loop, host.clock());
    proposer.begin(0);
    cluster.advance(3_000);
    monitor.tick();
    assertEquals(1, log.submitted.size(), "the decommissioning is proposed");
    proposer.end();
    monitor.end();
    proposer.begin(0);
    monitor.tick();
    cluster.advance(3_000);
    monitor.tick();
    assertEquals(2, log.submitted.size());
    log.submitted.get(0).completeExceptionally(new SubmitOutcomeUnknown("not led", null));
    cluster.advance(3_000);
    monitor.tick();
    assertEquals(2, log.submitted.size(), "the last one is still in flight");
    log.submitted.get(1).completeExceptionally(new SubmitOutcomeUnknown("not led", null));
    cluster.advance(3_000);
    monitor.tick();
    assertEquals(3, log.submitted.size());
  }
}
