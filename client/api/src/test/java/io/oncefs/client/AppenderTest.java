package io.oncefs.client;

import static io.oncefs.client.AppendCondition.ifLength;
import static io.oncefs.client.MemoryClient.LOG;
import static io.oncefs.client.MemoryClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/** Checks the guarantees of one appender. */
@Timeout(60)
class AppenderTest {
  @RegisterExtension private final MemoryClient client = new MemoryClient();
  private final DirectCalls calls = client.calls;
  private final OnceFs fs = client.fs;

  @Test
  void aNamedWriterResumesWhereItStopped() throws Exception {
    try (Appender log = fs.appender(LOG).writer("ingest-7").open()) {
      assertEquals(0, log.lastSequence());
      CompletableFuture<AppendResult> a = log.appendAsync(100, bytes("a"));
      CompletableFuture<AppendResult> b = log.appendAsync(105, bytes("b"));
      log.flush();
      assertEquals(1, CompletableFuture.allOf(a, b).thenApply(all -> 1).get());
      assertEquals(105, log.lastSequence());
    }
    try (Appender log = fs.appender(LOG).writer("ingest-7").open()) {
      assertEquals(105, log.lastSequence());
      assertTrue(log.append(105, bytes("b")).duplicate());
      assertEquals(106, log.append(bytes("c")).sequence());
      assertEquals(new Resolution.Committed(1, 1, false), log.resolve(105));
      assertEquals(new Resolution.Never(), log.resolve(101));
      assertThrows(SequenceReused.class, () -> log.append(100, bytes("x")));
      OutOfSequence gap = assertThrows(OutOfSequence.class, () -> log.append(103, bytes("x")));
      assertEquals(106, gap.lastSequence());
    }
    assertEquals("abc", client.content());
  }

  @Test
  void aBatchIsOneRecord() throws Exception {
    try (Appender log = fs.appender(LOG).open()) {
      AppendResult result = log.appendAll(List.of(bytes("head"), bytes("body")));
      assertEquals(new AppendResult(0, 8, 1, false, false), result);
    }
  }

  @Test
  void refusesARecordLargerThanTheChunkSizeAndContinues() throws Exception {
    int chunkBytes = 1 << 20;
    byte[] oversized = new byte[chunkBytes + 1];
    try (Appender log = fs.appender(LOG).open()) {
      List<Executable> appends =
          List.of(
              () -> log.append(oversized),
              () -> log.append(7, oversized),
              () -> log.append(oversized, ifLength(0)),
              () -> log.appendAll(List.of(new byte[chunkBytes], new byte[1])),
              () -> log.appendAsync(oversized).cancel(false),
              () -> log.appendAsync(7, oversized).cancel(false),
              () -> log.tryAppend(oversized),
              () -> fs.append(LOG, oversized));
      for (Executable each : appends) {
        assertEquals(chunkBytes, assertThrows(LimitExceeded.class, each).limit());
      }
      assertEquals(
          new AppendResult(0, chunkBytes, 1, false, false), log.append(new byte[chunkBytes]));
    }
  }

  @Test
  void theHighestExplicitSequenceHasASuccessor() throws Exception {
    try (Appender log = fs.appender(LOG).open()) {
      long highest = Appender.SEQUENCE_MAX;
      assertEquals(highest, log.append(highest, bytes("a")).sequence());
      assertEquals(highest + 1, log.append(bytes("b")).sequence());
      assertThrows(InvalidArgument.class, () -> log.append(highest + 2, bytes("c")));
    }
  }

  @Test
  void aPreconditionIsChecked() throws Exception {
    try (Appender log = fs.appender(LOG).open()) {
      log.append(bytes("abc"));
      PreconditionFailed failed =
          assertThrows(PreconditionFailed.class, () -> log.append(bytes("x"), ifLength(1)));
      assertEquals(3, failed.length());
      assertEquals(3, log.append(bytes("d"), ifLength(3)).offset());
      log.flush();
    }
  }

  @Test
  void unacknowledgedBytesApplyBackPressure() throws Exception {
    try (Appender log = fs.appender(LOG).maxUnacked(1_000).maxBlock(Duration.ofMillis(50)).open()) {
      log.append(bytes("first"));
      calls.hold();
      CompletableFuture<AppendResult> one = log.appendAsync(new byte[800]);
      assertThrows(Unavailable.class, () -> log.appendAsync(new byte[800]));
      assertFalse(log.tryAppend(new byte[800]).isPresent());
      calls.release();
      one.get(20, TimeUnit.SECONDS);
      assertTrue(log.tryAppend(new byte[800]).isPresent());
    }
  }

  @Test
  void abortDoesNotWaitForPendingRecords() throws Exception {
    Appender log = fs.appender(LOG).writer("w").open();
    log.append(bytes("a"));
    calls.hold();
    CompletableFuture<AppendResult> pending = log.appendAsync(bytes("b"));
    log.abort();
    log.abort();
    assertThrows(ExecutionException.class, () -> pending.get(20, TimeUnit.SECONDS));
    assertThrows(ClientClosed.class, () -> log.append(bytes("c")));
    calls.release();
  }

  @Test
  void maxBlockMayBeZeroButNotNegative() throws Exception {
    assertThrows(
        IllegalArgumentException.class, () -> fs.appender(LOG).maxBlock(Duration.ofNanos(-1)));
    try (Appender log = fs.appender(LOG).maxBlock(Duration.ZERO).open()) {
      assertEquals(1, log.append(bytes("a")).length());
    }
  }

  @Test
  void theEarlierIncarnationIsFenced() throws Exception {
    Appender old = fs.appender(LOG).writer("w").open();
    try (Appender newer = fs.appender(LOG).writer("w").open()) {
      ExecutionException failed =
          assertThrows(ExecutionException.class, () -> old.appendAsync(bytes("x")).get());
      assertInstanceOf(WriterFenced.class, failed.getCause());
      assertThrows(WriterFenced.class, old::flush);
      assertThrows(AppenderStopped.class, () -> old.append(bytes("y")));
      newer.append(bytes("z"));
    }
    assertEquals("z", client.content());
  }

  /** Each thread that shares the appender relies on its own flush or close. */
  @Test
  void everyFlushAfterAFailedAppendFails() throws Exception {
    Appender log = fs.appender(LOG).writer("w").open();
    try (Appender other = fs.appender(LOG).writer("w").open()) {
      CompletableFuture<WriterFenced> flushedInside =
          log.appendAsync(bytes("x"))
              .handle((result, lost) -> assertThrows(WriterFenced.class, log::flush));
      flushedInside.get(20, TimeUnit.SECONDS);
      assertThrows(WriterFenced.class, log::flush);
      assertThrows(WriterFenced.class, log::flush);
      assertThrows(WriterFenced.class, log::close);
      other.append(bytes("z"));
    }
    assertEquals("z", client.content());
  }

  @Test
  void nothingIsSentAfterAnAppenderIsClosed() throws Exception {
    Appender log = fs.appender(LOG).open();
    log.append(bytes("a"));
    log.close();
    assertThrows(ClientClosed.class, () -> log.append(bytes("b")));
    assertEquals("a", client.content());
  }
}
