package io.oncefs.chunk.maintenance;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Limits;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.CallFailure;
import io.oncefs.protocol.CallListener;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Batches;
import io.oncefs.protocol.ChunkReply.Inspected;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkRequest.FetchBatches;
import io.oncefs.protocol.ChunkRequest.Inspect;
import io.oncefs.protocol.ChunkRequest.Verify;
import io.oncefs.protocol.MasterReply.CopyOrder;
import io.oncefs.protocol.MasterRequest.SettledOrder.Kind;
import io.oncefs.protocol.ReplicaLocation;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies one sealed replica. It resumes where the local copy ends, fetches batches from a valid
 * replica, and finally seals the copy at the logged position, which fails unless every batch was
 * right. After a failure it tries the next source, and after too many it gives up.
 */
final class CopyTask {
  private static final Logger LOG = LoggerFactory.getLogger(CopyTask.class);
  private static final long FETCH_TIMEOUT_NANOS = 10_000_000_000L;
  private static final long PAUSE_NANOS = 200_000_000L;
  private static final int ROUNDS_MAX = 3;

  /** Who takes too long for so little is not slow for want of bandwidth. */
  private static final int FETCH_BYTES_MIN = 64 << 10;

  private final ReplicaCopier copier;
  private final CopyOrder order;
  private final ChunkId chunk;
  private final Position sealedAt;
  private final List<ReplicaLocation> sources;
  private int source;
  private int failures;
  private int fetchBytes = Limits.READ_BYTES_MAX;

  CopyTask(ReplicaCopier copier, CopyOrder order, StoreId self, int firstSource) {
    this.copier = copier;
    this.order = order;
    this.chunk = order.chunk().description().chunk();
    Position decided = order.chunk().sealedAt();
    this.sealedAt = decided == null ? Position.ZERO : decided;
    this.sources =
        order.chunk().description().replicas().stream()
            .filter(each -> !each.store().equals(self))
            .toList();
    this.source = firstSource;
  }

  CopyOrder order() {
    return order;
  }

  void begin() {
    copier.engine().request(new Inspect(chunk), onLoop(this::found));
  }

  private void found(ChunkReply reply) {
    if (!(reply instanceof Inspected here)) {
      end(Kind.NOT_COPIED, reply.toString());
      return;
    }
    boolean nothing =
        here.state() == ReplicaState.ABSENT
            || (here.state() == ReplicaState.FENCED && here.description() == null);
    if (nothing) {
      fetch(0);
    } else if (here.state() == ReplicaState.COPYING) {
      goOn(here.prepared());
    } else if (here.state() == ReplicaState.SEALED && here.prepared().equals(sealedAt)) {
      // It may be one that was given up because of damage, before masters were lost and restored.
      copier.engine().request(new Verify(chunk, sealedAt), here(this::verified));
    } else {
      end(Kind.NOT_COPIED, "this server already has a different replica: " + here);
    }
  }

  private void goOn(Position at) {
    if (at.lsn() < sealedAt.lsn()) {
      fetch(at.lsn());
    } else {
      copier.engine().copied(chunk, sealedAt, here(this::sealed));
    }
  }

  private void fetch(long fromLsn) {
    if (sources.isEmpty() || sealedAt.lsn() == 0) {
      end(Kind.NOT_COPIED, "no source replica is available");
      return;
    }
    if (!copier.hasRoom()) {
      end(Kind.NOT_COPIED, "the disk is too full");
      return;
    }
    Consumer<ChunkReply> fetched = onLoop(this::fetched);
    Consumer<ChunkReply> late = onLoop(this::late);
    copier
        .calls()
        .call(
            sources.get(Math.floorMod(source, sources.size())).destination(),
            new FetchBatches(chunk, sealedAt, fromLsn, fetchBytes),
            FETCH_TIMEOUT_NANOS,
            CallListener.of(
                fetched,
                (failure, detail) -> {
                  Consumer<ChunkReply> then = failure == CallFailure.TIMEOUT ? late : fetched;
                  then.accept(new Refused(Refused.Code.UNAVAILABLE, 0, failure + " " + detail));
                }));
  }

  /** Many may copy from the same server: what does not come in time may do so by halves. */
  private void late(ChunkReply reply) {
    fetchBytes = Math.max(FETCH_BYTES_MIN, fetchBytes / 2);
    fetched(reply);
  }

  private void fetched(ChunkReply reply) {
    if (reply instanceof Batches frame) {
      long bytes = 0;
      for (Batch each : frame.batches()) {
        bytes += each.payload().length();
      }
      copier.paced(
          bytes,
          () -> {
            if (copier.isRunning(this)) {
              copier.engine().copy(chunk, frame, here(this::stored));
            }
          });
    } else {
      nextSource(reply.toString());
    }
  }

  private void stored(ChunkReply reply) {
    if (reply instanceof ChunkReply.Vote vote) {
      failures = 0;
      goOn(vote.prepared());
    } else if (reply instanceof Refused refused && refused.code() == Refused.Code.DISK_FULL) {
      end(Kind.NOT_COPIED, refused.message());
    } else {
      nextSource(reply.toString());
    }
  }

  /** One that has gone bad holds nothing that others lack: where it stands says that it may go. */
  private void verified(ChunkReply reply) {
    boolean whole = reply instanceof ChunkReply.Done;
    end(whole ? Kind.COPIED : Kind.NOT_COPIED, sealedAt, reply.toString());
  }

  private void sealed(ChunkReply reply) {
    boolean done = reply instanceof ChunkReply.Done;
    end(done ? Kind.COPIED : Kind.NOT_COPIED, reply.toString());
  }

  private void nextSource(String why) {
    LOG.debug("copying {}: {}", chunk, why);
    source++;
    failures++;
    if (failures >= ROUNDS_MAX * sources.size()) {
      end(Kind.NOT_COPIED, why);
      return;
    }
    copier.loop().after(PAUSE_NANOS, this::beginAgain);
  }

  private void beginAgain() {
    if (copier.isRunning(this)) {
      begin();
    }
  }

  private void end(Kind kind, String why) {
    end(kind, kind == Kind.COPIED ? sealedAt : Position.ZERO, why);
  }

  private void end(Kind kind, Position at, String why) {
    LOG.info("{} ({}): {}", chunk, kind, why);
    copier.finished(this, kind, at);
  }

  /** Hears an answer on the loop, unless the copy is not wanted any more by then. */
  private Consumer<ChunkReply> onLoop(Consumer<ChunkReply> step) {
    return reply ->
        copier
            .loop()
            .execute(
                () -> {
                  if (copier.isRunning(this)) {
                    step.accept(reply);
                  }
                });
  }

  /**
   * The same for an answer of this server, which says nothing of the copy if it cannot read now.
   */
  private Consumer<ChunkReply> here(Consumer<ChunkReply> step) {
    return onLoop(
        reply -> {
          if (reply instanceof Refused refused && refused.code() == Refused.Code.UNAVAILABLE) {
            LOG.info("the copy of {} is postponed: {}", chunk, refused.message());
            copier.putOff(this);
          } else {
            step.accept(reply);
          }
        });
  }
}
