package io.oncefs.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.AppendOutcome;
import io.oncefs.protocol.ChunkReply.Appended;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An anonymous writer that sends one request at a time and retries until it is acknowledged. It
 * fails the test if a record is reported at two offsets.
 */
final class TestWriter {
  private static final long MILLISECOND = 1_000_000L;

  private final TestCluster cluster;
  private final String name;
  private final WriterId writer;
  private final ChunkCalls calls;
  private final int perRequest;
  private final long goal;

  /** The offset of each acknowledged sequence. */
  final Map<Long, Long> acknowledged = new TreeMap<>();

  int duplicates;

  private long last;
  private long attempts;
  private ChunkDescription tail;
  private boolean stopped;

  TestWriter(TestCluster cluster, int number, int perRequest, long goal) {
    this.cluster = cluster;
    this.name = "writer" + number;
    this.writer = WriterId.random(new io.oncefs.common.Id128(9, number + 1));
    this.calls = cluster.network.chunkCallsOf(name);
    this.perRequest = perRequest;
    this.goal = goal;
  }

  void start() {
    findTail();
  }

  void stop() {
    stopped = true;
  }

  boolean isDone() {
    return last >= goal;
  }

  /** Returns the last acknowledged sequence. */
  long lastSequence() {
    return last;
  }

  WriterId id() {
    return writer;
  }

  static byte[] payload(WriterId writer, long sequence) {
    String text = writer.text().substring(30) + ":" + sequence + ";";
    return text.repeat(1 + (int) (sequence % 5)).getBytes(StandardCharsets.UTF_8);
  }

  private void findTail() {
    if (stopped || isDone()) {
      return;
    }
    MasterReply reply = cluster.master.openTail(TestCluster.FILE);
    if (reply instanceof MasterReply.Chunk found) {
      tail = found.chunk().description();
      send();
    } else {
      cluster.scheduler.after(50 * MILLISECOND, this::findTail);
    }
  }

  private void send() {
    List<AppendRecord> records = new ArrayList<>();
    for (long seq = last + 1; seq <= Math.min(goal, last + perRequest); seq++) {
      Slice bytes = Slice.of(payload(writer, seq));
      records.add(new AppendRecord(seq, bytes, bytes.crc32c(), AppendRecord.ANY_LENGTH));
    }
    long acked = Math.max(0, last - cluster.scheduler.random().nextInt(3));
    long attempt = ++attempts;
    ChunkId chunk = tail.chunk();
    Append request = new Append(chunk, writer, new WriterEpoch(0), last, records, acked);
    calls.call(
        tail.primary().destination(),
        request,
        2_000 * MILLISECOND,
        CallListener.of(
            this::onReply,
            (failure, detail) -> {
              if (attempt == attempts) {
                onUnreachable(chunk, failure);
              }
            }));
  }

  private void recordOffset(AppendOutcome outcome) {
    Long before = acknowledged.put(outcome.sequence(), outcome.offset());
    if (before != null) {
      assertEquals(before, outcome.offset(), "one place for " + outcome);
    }
  }

  private void onUnreachable(ChunkId chunk, CallFailure failure) {
    if (failure == CallFailure.TIMEOUT || failure == CallFailure.UNREACHABLE) {
      cluster.master.handle(
          CallContext.UNAUTHENTICATED,
          new SealChunk(chunk, SealReason.PRIMARY_UNREACHABLE, null, false),
          ignored -> {});
    }
    cluster.scheduler.after(5 * MILLISECOND, this::findTail);
  }

  private void onReply(ChunkReply reply) {
    if (reply instanceof Appended appended) {
      appended.outcomes().forEach(this::onOutcome);
      if (appended.rejection() == null) {
        if (isDone()) {
          return;
        }
        send();
      } else {
        refused(appended.rejection());
      }
    } else if (reply instanceof Refused refused) {
      refused(refused);
    }
  }

  private void onOutcome(AppendOutcome outcome) {
    if (outcome.kind() == AppendOutcome.Kind.DUPLICATE) {
      duplicates++;
    }
    assertEquals(last + 1, outcome.sequence(), name);
    recordOffset(outcome);
    if (outcome.kind() == AppendOutcome.Kind.COMMITTED
        || outcome.kind() == AppendOutcome.Kind.DUPLICATE) {
      last = outcome.sequence();
    } else {
      fail("seed " + cluster.seed + ": " + outcome);
    }
  }

  private void refused(Refused refused) {
    if (refused.code() == Code.WRITER_EXPIRED
        || refused.code() == Code.OUT_OF_SEQUENCE
        || refused.code() == Code.INVALID) {
      // Only a stale tail may send these refusals.
      if (cluster.tail().isOpen() && cluster.tail().description().chunk().equals(tail.chunk())) {
        fail("seed " + cluster.seed + ": " + refused + ", " + name + " after " + last);
      }
    }
    cluster.scheduler.after(5 * MILLISECOND, this::findTail);
  }
}
