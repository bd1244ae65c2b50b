package io.oncefs.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.engine.Committer;
import io.oncefs.chunk.engine.EngineMeter;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.chunk.store.memory.MemoryDisk;
import io.oncefs.chunk.tier.MemoryBucket;
import io.oncefs.chunk.tier.MemoryKeys;
import io.oncefs.chunk.tier.UploadHistory;
import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest.Fence;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterReply.HeartbeatAnswer;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.Heartbeat;
import io.oncefs.protocol.MasterRequest.RegisterServer;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests which refusals by the masters retire a store. A store that is retired by mistake is lost.
 */
class RefusedServerTest {
  private static final StoreId STORE = new StoreId(new Id128(2, 1));
  private static final long SECOND = 1_000_000_000L;

  private final SimScheduler scheduler = new SimScheduler(1);
  private final MemoryDisk disk = new MemoryDisk(new ClusterId(new Id128(1, 1)), STORE);
  private final Queue<Call> registrations = new ArrayDeque<>();
  private final List<String> rejections = new ArrayList<>();
  private MasterReply heartbeatReply;
  private SimHost host;
  private ChunkStore store;
  private ChunkNode node;

  /** A registration that waits for the test to answer it. */
  private record Call(RegisterServer request, CallListener<MasterReply> listener) {}

  private void start() {
    host = new SimHost(scheduler, new FailOnFault());
    ChunkStore opened = disk.open();
    store = opened;
    node =
        new ChunkNode(
            host,
            (to, request, timeoutNanos, listener) -> {},
            (master, request, timeoutNanos, listener) -> onRequest(request, listener),
            opened,
            new MemoryBucket(),
            UploadHistory.inMemory(),
            new MemoryKeys(),
            (holder, read) -> {
              throw new AssertionError("there are no fragments");
            },
            shard -> new ImmediateCommitter(opened),
            NodeSettings.of(List.of("master"), "here:1"),
            EngineMeter.NONE,
            rejections::add);
    node.start();
    advance();
  }

  private void onRequest(MasterRequest request, CallListener<MasterReply> listener) {
    if (request instanceof RegisterServer register) {
      registrations.add(new Call(register, listener));
    } else if (request instanceof Heartbeat && heartbeatReply != null) {
      listener.onReply(heartbeatReply);
    } else {
      listener.onFailure(CallFailure.TIMEOUT, "");
    }
  }

  private void answer(MasterReply reply) {
    registrations.remove().listener().onReply(reply);
    advance();
  }

  private void advance() {
    long end = scheduler.nowNanos() + 3 * SECOND;
    while (scheduler.nowNanos() < end && scheduler.step()) {}
  }

  private static Failed refused(Code code) {
    return new Failed(code, "because of " + code);
  }

  /**
   * Any master may report the later generation, but only the reply to the registration proves that
   * it is logged.
   */
  @Test
  void aCopyIsRetiredEvenIfAHeartbeatIsRefusedFirst() {
    heartbeatReply = refused(Code.STALE_GENERATION);
    start();
    assertEquals(List.of(), rejections);
    answer(refused(Code.STALE_GENERATION));
    assertEquals(List.of("because of STALE_GENERATION"), rejections);
    assertEquals("because of STALE_GENERATION", disk.retired());
    List<ChunkReply> replies = new ArrayList<>();
    node.handle(CallContext.UNAUTHENTICATED, STORE, new Fence(new ChunkId(1)), replies::add);
    assertInstanceOf(ChunkReply.Refused.class, replies.get(0), "it would say that it has nothing");
  }

  @ParameterizedTest
  @EnumSource(
      value = Code.class,
      names = {"WRONG_CLUSTER", "LIMIT", "INVALID"})
  void aFixableRefusalDoesNotRetireTheStore(Code code) {
    start();
    answer(refused(code));
    assertEquals(1, rejections.size());
    assertNull(disk.retired());
  }

  @ParameterizedTest
  @EnumSource(
      value = Code.class,
      names = {"UNAVAILABLE", "OUTCOME_UNKNOWN"})
  void retriesATransientRefusal(Code code) {
    start();
    RegisterServer first = registrations.element().request();
    answer(refused(code));
    assertEquals(first, registrations.element().request(), "the same start");
    answer(new MasterReply.Registered(first.generation()));
    assertTrue(node.status().registered());
    assertNull(disk.retired());
  }

  @Test
  void aServerOvertakenByACopyStopsWithoutRetiring() {
    start();
    heartbeatReply = refused(Code.STALE_GENERATION);
    answer(new MasterReply.Registered(registrations.element().request().generation()));
    assertEquals(1, rejections.size());
    assertNull(disk.retired());
  }

  @Test
  void aRefusalOfAnEarlierGenerationRetiresNothing() {
    start();
    host.kill();
    disk.crash();
    start();
    answer(refused(Code.STALE_GENERATION));
    assertNull(disk.retired());
    answer(new MasterReply.Registered(registrations.element().request().generation()));
    assertTrue(node.status().registered());
    assertEquals(List.of(), rejections);
  }

  private static HeartbeatAnswer heartbeat(boolean leader, long generation, long floor) {
    return new HeartbeatAnswer(
        new Generation(generation),
        null,
        leader,
        10_000,
        List.of(),
        new ChunkId(floor),
        false,
        false);
  }

  /** Starts and registers the server, and returns its generation. */
  private long startRegistered() {
    start();
    Generation generation = registrations.element().request().generation();
    answer(new MasterReply.Registered(generation));
    return generation.value();
  }

  private void answerHeartbeats(HeartbeatAnswer answer) {
    heartbeatReply = answer;
    advance();
    advance();
    advance();
    heartbeatReply = null;
  }

  @Test
  void registersAgainWithALeaderThatDoesNotKnowIt() throws Exception {
    long generation = startRegistered();
    store.commit(new WriteUnit().add(new ChunkScript(77).create()));
    answerHeartbeats(heartbeat(false, 0, 1));
    assertEquals(0, registrations.size(), "a follower may lag");
    answerHeartbeats(heartbeat(true, 0, 1));
    assertEquals(1, registrations.size());
    assertEquals(77, registrations.element().request().highestChunk());
    answer(new MasterReply.Registered(new Generation(generation)));
    answerHeartbeats(heartbeat(true, generation, 1));
    assertEquals(0, registrations.size());
    assertTrue(node.status().registered());
  }

  @Test
  void registersAgainOnceIfTheLeadersFloorFalls() {
    long generation = startRegistered();
    answerHeartbeats(heartbeat(true, generation, 500));
    answerHeartbeats(heartbeat(true, generation, 20));
    assertEquals(499, registrations.element().request().highestChunk());
    answer(new MasterReply.Registered(new Generation(generation)));
    answerHeartbeats(heartbeat(true, generation, 20));
    assertEquals(0, registrations.size());
  }

  @Test
  void aServerThatIsOvertakenWhileItRegistersAgainIsNotRetired() {
    startRegistered();
    answerHeartbeats(heartbeat(true, 0, 1));
    answer(refused(Code.STALE_GENERATION));
    assertEquals(1, rejections.size());
    assertNull(disk.retired());
  }

  /** Otherwise the store would refuse every chunk that the masters open below its floor. */
  @Test
  void theRegisteredHighestChunkCoversTheFloor() {
    answerHeartbeats(heartbeat(true, startRegistered(), 5_000));
    host.kill();
    disk.crash();
    start();
    assertEquals(4_999, registrations.element().request().highestChunk());
  }

  private record ImmediateCommitter(ChunkStore store) implements Committer {
    @Override
    public void commit(EventLoop shard, WriteUnit unit, Outcome outcome) {
      shard.execute(Committer.write(store, unit, outcome));
    }

    @Override
    public void close(Runnable closed) {
      closed.run();
    }
  }
}
