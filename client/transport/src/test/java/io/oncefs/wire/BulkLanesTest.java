package io.oncefs.wire;

import static io.oncefs.wire.Loopback.await;
import static io.oncefs.wire.Loopback.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.ChunkService;
import io.oncefs.runtime.ConnectionLimit;
import io.oncefs.runtime.real.FreePorts;
import io.oncefs.wire.Loopback.Outcome;
import io.oncefs.wire.server.BindAddress;
import io.oncefs.wire.server.BulkServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how the lane of appends moves to the bulk port and back, over real sockets. */
@Timeout(120)
@SuppressWarnings("FutureReturnValueIgnored") // The outcomes are collected in a list.
class BulkLanesTest {
  private static final int MIB = 1 << 20;
  private static final ChunkReply DONE = new ChunkReply.Done();

  private final Loopback loopback = new Loopback();
  private final List<Append> sent = new ArrayList<>();
  private final List<CompletableFuture<Outcome<ChunkReply>>> outcomes = new ArrayList<>();
  private final List<Append> arrived = new CopyOnWriteArrayList<>();
  private final Queue<Consumer<ChunkReply>> held = new ConcurrentLinkedQueue<>();
  private final SplittableRandom content = new SplittableRandom(1);
  private volatile boolean holding;
  private volatile boolean lastWasBulk;
  private int port;
  private BulkServer server;

  @BeforeEach
  void listen() throws Exception {
    port = FreePorts.row(2);
    loopback.chunks(port, service(false));
    server =
        BulkServer.start(
            loopback.network,
            new BindAddress("127.0.0.1", port, Loopback.KEY),
            service(true),
            ConnectionLimit.none(loopback.network.host().clock()),
            1);
  }

  private ChunkService service(boolean bulk) {
    return (caller, target, request, answer) -> {
      if (request instanceof Append append) {
        lastWasBulk = bulk;
        arrived.add(append);
      }
      if (holding && request instanceof Append) {
        held.add(answer);
      } else {
        answer.accept(DONE);
      }
    };
  }

  @AfterEach
  void close() {
    server.kill();
    loopback.close();
    assertEquals(List.of(), List.copyOf(loopback.faults));
  }

  private CompletableFuture<Outcome<ChunkReply>> append(int length) {
    byte[] bytes = new byte[length];
    content.nextBytes(bytes);
    AppendRecord record =
        new AppendRecord(
            sent.size() + 1L, Slice.of(bytes), Slice.of(bytes).crc32c(), AppendRecord.ANY_LENGTH);
    Append append =
        new Append(
            SampleValues.CHUNK,
            WriterId.named("w"),
            new WriterEpoch(1),
            sent.size(),
            List.of(record),
            0);
    sent.add(append);
    outcomes.add(loopback.ask(port, append));
    return outcomes.get(outcomes.size() - 1);
  }

  private void moveToBulk() throws Exception {
    await(append(MIB));
    while (!lastWasBulk) {
      await(append(1));
    }
  }

  private void answerHeld() {
    for (Consumer<ChunkReply> each = held.poll(); each != null; each = held.poll()) {
      each.accept(DONE);
    }
  }

  private void assertAllArrivedInOrder() throws Exception {
    for (CompletableFuture<Outcome<ChunkReply>> each : outcomes) {
      assertEquals(DONE, await(each).reply());
    }
    assertEquals(sequences(sent), sequences(arrived));
    assertEquals(sent, arrived);
  }

  private static List<Long> sequences(List<Append> appends) {
    return appends.stream().map(Append::previousSequence).toList();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void appendsOfAnySizeArriveInOrderWhileTheLaneMoves(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    for (int left = 100; left > 0; left -= lastWasBulk ? 1 : 0) {
      append(random.nextInt(4) == 0 ? random.nextInt(MIB) : random.nextInt(2_000));
      await(outcomes.get(Math.max(0, outcomes.size() - 1 - random.nextInt(30))));
    }
    assertAllArrivedInOrder();
  }

  /** The server takes no more over gRPC once the first calls have filled its limit. */
  @Test
  void noAppendOvertakesThoseThatWaitInGrpc() throws Exception {
    holding = true;
    for (int i = 0; i < 400; i++) {
      append(100_000);
    }
    append(MIB);
    for (int i = 0; i < 200; i++) {
      await(loopback.ask(port, Loopback.fence(1)));
      append(1);
    }
    holding = false;
    eventually()
        .until(() -> {
          answerHeld();
          return outcomes.stream().allMatch(CompletableFuture::isDone);
        });
    assertAllArrivedInOrder();
    assertTrue(lastWasBulk);
  }

  @Test
  void aFewSmallAppendsOpenNoConnection() throws Exception {
    for (int i = 0; i < 100; i++) {
      await(append(1_000));
    }
    assertFalse(lastWasBulk);
  }

  @Test
  void aBusyLaneOfSmallAppendsMoves() throws Exception {
    for (int i = 0; i < 20_000 && !lastWasBulk; i++) {
      await(append(10));
    }
    assertTrue(lastWasBulk);
    assertAllArrivedInOrder();
  }

  @Test
  void aBrokenConnectionFailsItsCallsAndLaterOnesUseGrpc() throws Exception {
    moveToBulk();
    holding = true;
    CompletableFuture<Outcome<ChunkReply>> unanswered = append(MIB);
    eventually().until(() -> !held.isEmpty());
    server.kill();
    assertEquals(CallFailure.BROKEN, await(unanswered).failure());
    holding = false;
    assertEquals(DONE, await(append(MIB)).reply());
    assertFalse(lastWasBulk);
  }

  @Test
  void aStoppingServerAnswersTheAppendsThatItHasTaken() throws Exception {
    moveToBulk();
    holding = true;
    CompletableFuture<Outcome<ChunkReply>> taken = append(MIB);
    eventually().until(() -> !held.isEmpty());
    Thread stopping = new Thread(server::close);
    stopping.start();
    while (stopping.isAlive() && stopping.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    answerHeld();
    assertEquals(DONE, await(taken).reply());
    stopping.join();
  }

  @Test
  void refusesAppendsBeyondTheQueueWhileTheServerTakesNoMore() throws Exception {
    moveToBulk();
    holding = true;
    Append large = sent.get(0);
    List<CompletableFuture<Outcome<ChunkReply>>> pending = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      pending.add(loopback.ask(port, large));
    }
    assertEquals(
        ChunkReply.Refused.Code.OVERLOADED,
        assertInstanceOf(ChunkReply.Refused.class, await(pending.get(199)).reply()).code());
    eventually().until(() -> held.size() >= 32);
    assertEquals(32, held.size());
  }
}
