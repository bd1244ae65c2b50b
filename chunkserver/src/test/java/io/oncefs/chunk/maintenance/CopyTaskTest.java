package io.oncefs.chunk.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.core.CoreFixture;
import io.oncefs.chunk.engine.DeafOutside;
import io.oncefs.chunk.engine.DiskCommitter;
import io.oncefs.chunk.engine.Engine;
import io.oncefs.chunk.engine.EngineMeter;
import io.oncefs.chunk.engine.EngineSettings;
import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.StoredReplica.Phase;
import io.oncefs.chunk.store.Trouble;
import io.oncefs.chunk.store.memory.MemoryDisk;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Batches;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.FetchBatches;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply.CopyOrder;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import io.oncefs.protocol.MasterRequest.SettledOrder.Kind;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two others hold the chunk and give it away batch by batch. */
class CopyTaskTest {
  private static final int BATCH_BYTES = 1_000;

  /** One copy at a time, one batch a second. */
  private static final CopySettings SLOW = new CopySettings(1, BATCH_BYTES);

  private static final int SOURCES = 2;

  private final SimScheduler scheduler = new SimScheduler(1);
  private final MemoryDisk disk = new MemoryDisk(new ClusterId(new Id128(1, 1)), CoreFixture.HERE);
  private final ChunkScript script = new ChunkScript(3);

  /** What follows each LSN. */
  private final List<Batches> frames = sealed(script);

  private final Queue<Call> calls = new ArrayDeque<>();
  private final List<SettledOrder> settled = new ArrayList<>();
  private SimHost host;
  private ChunkStore store;
  private EventLoop loop;
  private ReplicaCopier copier;
  private boolean unreadableNow;

  /** Waits at a source for the test to answer it. */
  private record Call(Destination to, FetchBatches request, CallListener<ChunkReply> listener) {}

  private static List<Batches> sealed(ChunkScript script) {
    List<Batches> frames = new ArrayList<>();
    frames.add(new Batches(Position.ZERO, script.beginCopy().first(), List.of()));
    for (int i = 0; i < 3; i++) {
      Change.Append next = script.append(BATCH_BYTES);
      frames.add(new Batches(next.before(), null, List.of(next.batch())));
    }
    script.sealAt(frames.size());
    return frames;
  }

  @BeforeEach
  void start() {
    host = new SimHost(scheduler, new FailOnFault());
    store = Trouble.in(disk.open(), this::failIfUnreadable);
    loop = host.newLoop("control");
    Engine engine =
        new Engine(
            host,
            store,
            shard -> new DiskCommitter(host.newLoop("disk-" + shard), store),
            new CoreFixture.MutableContext(),
            new DeafOutside(),
            EngineMeter.NONE,
            EngineSettings.DEFAULT);
    copier =
        new ReplicaCopier(
            loop,
            host,
            (to, request, timeoutNanos, listener) ->
                calls.add(new Call(to, (FetchBatches) request, listener)),
            store,
            engine,
            SLOW);
    copier.onFinished(settled::add);
  }

  private void failIfUnreadable(String call, Object about) throws ReadFailed {
    if (unreadableNow && call.equals("read")) {
      throw new ReadFailed("too many open files", null);
    }
  }

  private void settle() {
    while (scheduler.step()) {}
  }

  private void order(CopyOrder... orders) {
    tell(orders);
    settle();
  }

  /** Does not wait for what comes of it. */
  private void tell(CopyOrder... orders) {
    loop.execute(() -> copier.setCommands(List.of(orders)));
  }

  private static CopyOrder copyOf(ChunkScript script) {
    ChunkInfo chunk = new ChunkInfo(script.state().description(), script.position());
    return new CopyOrder(script.chunk().value(), chunk);
  }

  /** Answers what the copy waits for; returns who was asked. */
  private Destination answer(ChunkReply reply) {
    Call call = calls.remove();
    call.listener().onReply(reply);
    settle();
    return call.to();
  }

  private Destination refuse() {
    return answer(new Refused(Refused.Code.NOT_HERE, 0, ""));
  }

  /** Answers as a valid replica does. */
  private Destination serve() {
    return answer(frames.get((int) calls.element().request().fromLsn()));
  }

  private void serveAll() {
    while (!calls.isEmpty()) {
      serve();
    }
  }

  private void assertCopied() throws StoreException {
    assertSettled(Kind.COPIED, script.position());
    script.assertHeldBy(store);
  }

  private void assertSettled(Kind kind, Position at) {
    long number = script.chunk().value();
    assertEquals(List.of(new SettledOrder(number, script.chunk(), kind, at)), settled);
    assertTrue(calls.isEmpty());
  }

  @Test
  void whereASourceDoesNotAnswerAnotherIsAsked() throws StoreException {
    order(copyOf(script));
    Call silent = calls.remove();
    silent.listener().onFailure(CallFailure.TIMEOUT, "");
    settle();
    assertNotEquals(silent.to(), serve());
    serveAll();
    assertCopied();
  }

  /** Others copy from there, too: each MiB takes 3 s, and nobody waits for longer than 10 s. */
  @Test
  void aSlowSourceIsAskedForLessAtATime() throws StoreException {
    order(copyOf(script));
    while (!calls.isEmpty()) {
      if (calls.element().request().maxBytes() > 3 << 20) {
        calls.remove().listener().onFailure(CallFailure.TIMEOUT, "");
        settle();
      } else {
        serve();
      }
    }
    assertCopied();
  }

  @Test
  void whereASourceFailsHalfwayAnotherGoesOn() throws StoreException {
    order(copyOf(script));
    serve();
    serve();
    Destination failed = refuse();
    assertEquals(2, calls.element().request().fromLsn());
    assertNotEquals(failed, serve());
    serveAll();
    assertCopied();
  }

  @Test
  void bytesThatDoNotFitTheirChecksumAreNotStored() throws StoreException {
    order(copyOf(script));
    serve();
    Batch whole = frames.get(1).batches().get(0);
    byte[] bytes = whole.payload().toBytes();
    bytes[BATCH_BYTES / 2] ^= 1;
    Batch damaged = new Batch(whole.records(), Slice.of(bytes));
    Destination liar = answer(new Batches(frames.get(1).before(), null, List.of(damaged)));
    assertEquals(1, calls.element().request().fromLsn());
    assertNotEquals(liar, serve());
    serveAll();
    assertCopied();
  }

  @Test
  void aSourceThatSaysThereIsNoMoreIsLeft() throws StoreException {
    order(copyOf(script));
    serve();
    Destination idle = answer(new Batches(frames.get(1).before(), null, List.of()));
    assertNotEquals(idle, serve());
    serveAll();
    assertCopied();
  }

  /** Its checksums fit: only the digest of the decision tells. */
  @Test
  void anotherHistoryIsNeverSealed() throws StoreException {
    order(copyOf(script));
    serve();
    serve();
    serve();
    answer(new Batches(frames.get(3).before(), null, sealed(new ChunkScript(4)).get(3).batches()));
    assertSettled(Kind.NOT_COPIED, Position.ZERO);
    assertNotEquals(Phase.SEALED, store.replica(script.chunk()).phase());
  }

  @Test
  void whenAllSourcesHaveFailedThreeTimesTheCopyIsGivenUp() {
    order(copyOf(script));
    for (int i = 0; i < 3 * SOURCES; i++) {
      assertEquals(List.of(), settled);
      refuse();
    }
    assertSettled(Kind.NOT_COPIED, Position.ZERO);
  }

  @Test
  void aCopyThatGetsOnIsNotGivenUp() throws StoreException {
    order(copyOf(script));
    while (!calls.isEmpty()) {
      for (int i = 1; i < 3 * SOURCES; i++) {
        refuse();
      }
      serve();
    }
    assertCopied();
  }

  @Test
  void afterARestartACopyGoesOnWhereItStands() throws StoreException {
    order(copyOf(script));
    serve();
    serve();
    restart();
    order(copyOf(script));
    assertEquals(2, calls.element().request().fromLsn());
    serveAll();
    assertCopied();
  }

  /** The master may not have heard of it. */
  @Test
  void aCopyThatWasCompleteBeforeARestartIsToldAgain() throws StoreException {
    order(copyOf(script));
    serveAll();
    restart();
    order(copyOf(script));
    assertCopied();
  }

  @Test
  void whatWasCompleteAndHasGoneBadIsNoCopy() {
    order(copyOf(script));
    serveAll();
    restart();
    disk.damage(script.chunk(), BATCH_BYTES);
    order(copyOf(script));
    assertSettled(Kind.NOT_COPIED, script.position());
  }

  /** It may be as good as any: then it need not be made again. */
  @Test
  void whatWasCompleteAndCannotBeReadNowIsLookedAtAgain() throws StoreException {
    order(copyOf(script));
    serveAll();
    restart();
    unreadableNow = true;
    order(copyOf(script));
    assertEquals(List.of(), settled);
    unreadableNow = false;
    order(copyOf(script));
    assertCopied();
  }

  private void restart() {
    host.kill();
    disk.crash();
    calls.clear();
    settled.clear();
    start();
  }

  @Test
  void nothingIsFetchedForADiskThatAppendsWillFill() {
    disk.setCapacity(BATCH_BYTES * 100);
    order(copyOf(script));
    assertSettled(Kind.NOT_COPIED, Position.ZERO);
  }

  @Test
  void whereTheDiskIsFullNoOtherSourceHelps() {
    order(copyOf(script));
    serve();
    disk.faults().fullOnce();
    serve();
    assertSettled(Kind.NOT_COPIED, Position.ZERO);
  }

  @Test
  void whatIsNotWantedAnyMoreMakesRoomForTheNext() throws StoreException {
    ChunkScript next = new ChunkScript(4);
    sealed(next);
    order(copyOf(script), copyOf(next));
    assertEquals(1, calls.size());
    order(copyOf(next));
    serve();
    assertNull(store.replica(script.chunk()), "it came too late");
    assertEquals(next.chunk(), calls.element().request().chunk());
    assertEquals(List.of(), settled);
  }

  @Test
  void whatIsNotWantedAnyMoreIsFetchedFromNobody() {
    tell(copyOf(script));
    tell();
    settle();
    assertTrue(calls.isEmpty());
  }

  @Test
  void whatWaitsAndIsNotWantedAnyMoreIsNotBegun() throws StoreException {
    order(copyOf(script), copyOf(new ChunkScript(4)));
    order(copyOf(script));
    serveAll();
    assertCopied();
  }

  /** It may be dropped by then, and must not come back. */
  @Test
  void whatIsNotWantedAnyMoreIsNotStoredWhenItsTimeComes() throws StoreException {
    order(copyOf(script));
    serve();
    serve();
    Call third = calls.remove();
    third.listener().onReply(frames.get(2));
    order();
    assertEquals(2, store.replica(script.chunk()).prepared().lsn());
    assertTrue(calls.isEmpty());
    assertEquals(List.of(), settled);
  }
}
