package io.oncefs.chunk.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.core.CoreFixture;
import io.oncefs.chunk.engine.DiskCommitter;
import io.oncefs.chunk.engine.Engine;
import io.oncefs.chunk.engine.EngineMeter;
import io.oncefs.chunk.engine.EngineSettings;
import io.oncefs.chunk.engine.NoOpEffectSink;
import io.oncefs.chunk.store.ChunkScript;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.chunk.store.memory.MemoryDisk;
import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.CopyOrder;
import io.oncefs.protocol.MasterReply.DropOrder;
import io.oncefs.protocol.MasterReply.Orders;
import io.oncefs.protocol.MasterRequest.FetchOrders;
import io.oncefs.protocol.MasterRequest.SettleOrders;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import io.oncefs.protocol.MasterRequest.SettledOrder.Kind;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplicaCommandExecutorTest {
  private static final ChunkId FIRST = new ChunkId(1);
  private static final ChunkId SECOND_PAGE = new ChunkId(5_001);
  private static final ChunkId THIRD_PAGE = new ChunkId(9_001);

  private final SimScheduler scheduler = new SimScheduler(1);
  private final SimHost host = new SimHost(scheduler, new FailOnFault());
  private final ChunkStore store =
      new MemoryDisk(new ClusterId(new Id128(1, 1)), new StoreId(new Id128(1, 2))).open();
  private final EventLoop loop = host.newLoop("control");
  private final Engine engine =
      new Engine(
          host,
          store,
          shard -> new DiskCommitter(host.newLoop("disk-" + shard), store),
          new CoreFixture.MutableContext(),
          new NoOpEffectSink(),
          EngineMeter.NONE,
          EngineSettings.DEFAULT);
  private final ReplicaCopier copier =
      new ReplicaCopier(loop, host, null, store, engine, null, CopySettings.DEFAULT);

  /** The results that were reported to the master. */
  private final List<SettledOrder> settled = new ArrayList<>();

  /**
   * Returns an executor whose master answers with the page of orders that starts at the requested
   * chunk.
   */
  private ReplicaCommandExecutor executor(
      Function<ChunkId, Orders> orders, ReplicaCommandExecutor.Dropper dropping) {
    LeaderClient leader =
        new LeaderClient(
            loop,
            (master, request, timeoutNanos, listener) -> {
              if (request instanceof SettleOrders done) {
                settled.addAll(done.settled());
                listener.onReply(new MasterReply.Noted());
              } else {
                listener.onReply(orders.apply(((FetchOrders) request).from()));
              }
            },
            List.of("master"));
    return new ReplicaCommandExecutor(loop, leader, store, dropping, copier, () -> {});
  }

  private void runUntilIdle() {
    while (scheduler.step()) {}
  }

  /** A write unit with a thousand drops would delay appends for seconds. */
  @Test
  void limitsConcurrentDrops() {
    List<DropOrder> orders =
        LongStream.rangeClosed(1, 1_000).mapToObj(i -> new DropOrder(i, new ChunkId(i))).toList();
    Queue<Consumer<ChunkReply>> dropping = new ArrayDeque<>();
    ReplicaCommandExecutor executor =
        executor(
            from -> new Orders(orders, List.of(), null), (chunk, answer) -> dropping.add(answer));
    loop.execute(executor::startRound);
    for (int i = 0; i < orders.size(); i++) {
      runUntilIdle();
      assertTrue(dropping.size() <= 16, () -> dropping.size() + " at once");
      dropping.remove().accept(new ChunkReply.Done());
    }
    runUntilIdle();
    assertEquals(orders.size(), settled.size());
  }

  /**
   * The replica is already here and is only verified, so a copy that started twice would be
   * reported twice.
   */
  @Test
  void doesNotRestartAFinishedCopyBeforeItIsReported() throws StoreException {
    ChunkScript script = new ChunkScript(3);
    store.commit(
        new WriteUnit().add(script.create()).add(script.append(1_000)).add(script.sealAt(2)));
    ChunkInfo chunk = new ChunkInfo(script.state().description(), script.position());
    List<CopyOrder> orders = List.of(new CopyOrder(1, chunk));
    ReplicaCommandExecutor executor =
        executor(
            from -> new Orders(List.of(), settled.isEmpty() ? orders : List.of(), null),
            (id, answer) -> {});
    loop.execute(executor::startRound);
    runUntilIdle();
    assertEquals(
        List.of(new SettledOrder(1, script.chunk(), Kind.COPIED, script.position())), settled);
  }

  @Test
  void fetchesEachEmptyPageOncePerRound() {
    List<ChunkId> fetched = new ArrayList<>();
    ReplicaCommandExecutor executor =
        executor(
            from -> {
              fetched.add(from);
              return new Orders(List.of(), List.of(), nextPage(from));
            },
            (chunk, answer) -> {});
    loop.execute(executor::startRound);
    runUntilIdle();
    assertEquals(List.of(FIRST, SECOND_PAGE, THIRD_PAGE), fetched);
    fetched.clear();
    loop.execute(executor::startRound);
    runUntilIdle();
    assertEquals(
        List.of(FIRST, SECOND_PAGE, THIRD_PAGE), fetched, "a new round starts at the first page");
  }

  private static ChunkId nextPage(ChunkId from) {
    return from.equals(FIRST) ? SECOND_PAGE : from.equals(SECOND_PAGE) ? THIRD_PAGE : null;
  }
}
