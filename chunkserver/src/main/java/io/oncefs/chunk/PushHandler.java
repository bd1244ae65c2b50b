package io.oncefs.chunk;

import io.oncefs.chunk.PushBuffer.OwnedPart;
import io.oncefs.chunk.engine.EngineSettings;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.common.Slices;
import io.oncefs.common.StoreId;
import io.oncefs.common.UserLoad;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.PrepareParts;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.FairShares;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests about pushed parts, so that a primary sees only whole rounds. Thread-safe.
 */
final class PushHandler {

  private static final long FORWARD_TIMEOUT_NANOS = 4_000_000_000L;
  private static final long SWEEP_NANOS = 1_000_000_000L;
  private static final Refused MISSING =
      new Refused(Code.NOT_HERE, 0, "this server has no such pushed part; push it again");
  private static final Refused DAMAGED =
      new Refused(Code.DAMAGED, 0, "a part was damaged in transit; send it again");

  private final StoreId self;
  private final EventLoop loop;
  private final ChunkCalls calls;
  private final PushBuffer buffer;

  /** Only counts each user's pushes, because the buffer has its own limits. */
  private final FairShares usage;

  private final AtomicBoolean sweepScheduled = new AtomicBoolean();

  PushHandler(StoreId self, Clock clock, EventLoop loop, ChunkCalls calls, EngineSettings queues) {
    this.self = self;
    this.loop = loop;
    this.calls = calls;
    this.usage = new FairShares(clock, Long.MAX_VALUE, Integer.MAX_VALUE);
    // The queues are divided among the disks of a process. One transaction always fits.
    long bytesMin =
        Limits.PUSHED_BYTES_MAX + (long) Limits.TRANSACTION_PARTS_MAX * PushBuffer.COST_MIN;
    this.buffer =
        new PushBuffer(clock, Math.max(bytesMin, queues.queueBytes() / 2 * queues.shards()));
  }

  ChunkReply push(CallContext caller, ChunkRequest.PushPart push) {
    String owner = push.user();
    Slice bytes = push.bytes();
    if (owner != null && !caller.isServer()) {
      return new Refused(
          Code.PERMISSION_DENIED, 0, "permission denied: only a server may forward a part");
    } else if (bytes.length() != push.part().length() || bytes.crc32c() != push.part().crc32c()) {
      return DAMAGED;
    }
    if (usage.tryAcquire(caller.userName(), bytes.length())) {
      usage.release(caller.userName(), bytes.length());
    }
    // A slice of a much larger message would keep more memory than it counts for.
    Slice kept =
        bytes.array().length - bytes.length() > PushBuffer.COST_MIN
            ? Slice.of(bytes.toBytes())
            : bytes;
    if (!buffer.add(
        new OwnedPart(owner == null ? caller.userName() : owner, push.part()),
        kept,
        owner != null)) {
      return new Refused(
          Code.OVERLOADED, 0, "too many pushed parts are waiting for their commits; try again");
    }
    scheduleSweep();
    return new ChunkReply.Done();
  }

  private void scheduleSweep() {
    if (buffer.bytes() > 0 && sweepScheduled.compareAndSet(false, true)) {
      loop.execute(() -> loop.after(SWEEP_NANOS, this::sweep));
    }
  }

  private void sweep() {
    buffer.expire();
    sweepScheduled.set(false);
    scheduleSweep();
  }

  void claim(ChunkRequest.ClaimPart claim, Consumer<ChunkReply> answer) {
    OwnedPart key = new OwnedPart(claim.user(), claim.part());
    Slice bytes = buffer.claim(key);
    Destination primary = claim.primary();
    if (bytes == null) {
      answer.accept(MISSING);
    } else if (primary == null) {
      buffer.remove(key);
      answer.accept(new ChunkReply.Done());
    } else if (primary.store().equals(self)) {
      answer.accept(new ChunkReply.Done());
    } else {
      // The part counts here for as long as it is being sent.
      Consumer<ChunkReply> ended =
          reply -> {
            buffer.remove(key);
            answer.accept(reply);
          };
      calls.call(
          primary,
          new ChunkRequest.PushPart(key.part(), bytes, key.user()),
          FORWARD_TIMEOUT_NANOS,
          CallListener.of(ended, (failure, detail) -> ended.accept(MISSING)));
    }
  }

  /**
   * Joins the pushed and inline parts, and passes them to the primary. The parts are kept until the
   * vote, because a retry on the next tail needs them.
   */
  void prepare(
      PrepareParts round,
      Consumer<ChunkReply> answer,
      BiConsumer<ChunkRequest, Consumer<ChunkReply>> primary) {
    if (round.bytes().crc32c() != round.crc32c()) {
      answer.accept(DAMAGED);
      return;
    }
    Slice joined = join(round);
    if (joined == null) {
      answer.accept(MISSING);
      return;
    }
    primary.accept(
        new PrepareParts(
            round.chunk(),
            round.decidedLsn(),
            joined,
            joined.crc32c(),
            List.of(),
            round.graceMillis()),
        reply -> {
          if (reply instanceof ChunkReply.Vote) {
            round.pushed().forEach(each -> buffer.remove(new OwnedPart(each.user(), each.part())));
          }
          answer.accept(reply);
        });
  }

  /** Returns the parts in their order, or null if one is missing. */
  private @Nullable Slice join(PrepareParts round) {
    List<Slice> pieces = new ArrayList<>();
    int offset = 0;
    for (PrepareParts.Insertion each : round.pushed()) {
      Slice pushed = buffer.claim(new OwnedPart(each.user(), each.part()));
      if (pushed == null) {
        return null;
      }
      pieces.add(round.bytes().slice(offset, each.offset() - offset));
      pieces.add(pushed);
      offset = each.offset();
    }
    pieces.add(round.bytes().slice(offset, round.bytes().length() - offset));
    return Slices.join(pieces);
  }

  long bytes() {
    return buffer.bytes();
  }

  Stream<UserLoad> loads() {
    return usage.loads();
  }
}
