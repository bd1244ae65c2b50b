package io.oncefs.client.session.write;

import io.oncefs.client.core.Backoff;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.client.session.context.OpenChunkCall;
import io.oncefs.client.session.context.OpenChunkResult;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.CommittedTo;
import io.oncefs.protocol.ChunkReply.FoundRecords;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.ChunkRequest.FindRecords;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.rpc.CallFailure;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Looks up idempotency records in one chunk, such that a missing record is really absent. A sealed
 * chunk is read at a replica that knows the seal. An open one is read at its primary, which must
 * then show that it still leads.
 */
final class ChunkRecordLookup {
  private static final long BACKOFF_FIRST_NANOS = 10_000_000L;
  private static final long BACKOFF_CAP_NANOS = 1_000_000_000L;

  private final ClientContext context;
  private final FindRecords question;
  private final long deadlineNanos;
  private final Backoff backoff;
  private final int firstReplica;
  private final CompletableFuture<OpenChunkResult<FoundRecords>> answer = new CompletableFuture<>();

  /** For one replica, which goes through all records of the chunk; more each time none was done. */
  private long attemptNanos;

  private String lastProblem = "no replica was asked";

  private ChunkRecordLookup(ClientContext context, FindRecords question, long deadlineNanos) {
    this.context = context;
    this.question = question;
    this.deadlineNanos = deadlineNanos;
    this.backoff = new Backoff(BACKOFF_FIRST_NANOS, BACKOFF_CAP_NANOS, context.seed());
    this.firstReplica = context.host().entropy().nextInt(64);
    this.attemptNanos = context.settings().readAttemptNanos();
  }

  /** Asks; the reply of the answer is never null. */
  static CompletableFuture<OpenChunkResult<FoundRecords>> find(
      ClientContext context, ChunkInfo chunk, FindRecords question, long deadlineNanos) {
    ChunkRecordLookup records = new ChunkRecordLookup(context, question, deadlineNanos);
    records.ask(chunk);
    return records.answer;
  }

  private void ask(ChunkInfo chunk) {
    Position sealedAt = chunk.sealedAt();
    if (sealedAt == null) {
      askPrimary(chunk);
    } else if (sealedAt.lsn() == 0) {
      // It was never begun: no replica need know of it.
      answer.complete(new OpenChunkResult<>(new FoundRecords(List.of(), true, true, 0), chunk));
    } else {
      askReplica(chunk, 0);
    }
  }

  /**
   * A primary that has left a turn to a writer may not know of that one's last append, and tells no
   * length until it does. One that was restarted may not know all that was committed, and refuses
   * to. So it is asked for the length before, and after.
   */
  private void askPrimary(ChunkInfo chunk) {
    afterLength(
        chunk,
        () ->
            context.when(
                OpenChunkCall.ask(context, chunk, question, FoundRecords.class, deadlineNanos),
                this::onPrimarys,
                this::fail));
  }

  private void onPrimarys(OpenChunkResult<FoundRecords> found) {
    if (found.reply() == null) {
      ask(found.chunk());
    } else if (found.reply().sealed()) {
      answer.complete(found);
    } else {
      afterLength(found.chunk(), () -> answer.complete(found));
    }
  }

  /** If the chunk is sealed instead, its replicas are asked. */
  private void afterLength(ChunkInfo chunk, Runnable next) {
    CommittedLength length = new CommittedLength(question.chunk());
    context.when(
        OpenChunkCall.ask(context, chunk, length, CommittedTo.class, deadlineNanos),
        told -> {
          if (told.reply() == null) {
            ask(told.chunk());
          } else {
            next.run();
          }
        },
        this::fail);
  }

  private void askReplica(ChunkInfo chunk, int tried) {
    List<ReplicaLocation> replicas = chunk.description().replicas();
    if (tried >= replicas.size()) {
      startOver();
      return;
    }
    Destination replica = replicas.get((firstReplica + tried) % replicas.size()).destination();
    BiConsumer<CallFailure, String> next =
        (failure, detail) -> {
          lastProblem = replica.address() + ": " + failure + " " + detail;
          askReplica(chunk, tried + 1);
        };
    context.call(replica, question, attemptNanos, reply -> onFound(chunk, tried, reply), next);
  }

  private void onFound(ChunkInfo chunk, int tried, ChunkReply reply) {
    if (reply instanceof FoundRecords found && found.sealed()) {
      answer.complete(new OpenChunkResult<>(found, chunk));
    } else if (reply instanceof ChunkReply.Refused no
        && no.code() == ChunkReply.Refused.Code.PERMISSION_DENIED) {
      fail(Failures.ofRefusal(no));
    } else {
      // One that has not heard of the seal may not know of all that is committed.
      lastProblem = "a replica that should be sealed answered " + reply;
      askReplica(chunk, tried + 1);
    }
  }

  private void startOver() {
    if (context.now() >= deadlineNanos) {
      fail(
          Failure.of(
              Failure.Kind.UNAVAILABLE,
              "no replica of "
                  + question.chunk()
                  + " answered "
                  + context.within(context.settings().requestNanos())
                  + ": "
                  + lastProblem));
      return;
    }
    context.stalls().met(lastProblem, answer);
    attemptNanos = Math.min(2 * attemptNanos, context.settings().requestNanos());
    context
        .loop()
        .after(
            backoff.nextNanos(),
            () ->
                context.when(
                    context
                        .masters()
                        .ask(
                            new DescribeChunk(question.chunk()),
                            MasterReply.Chunk.class,
                            deadlineNanos),
                    described -> ask(described.chunk()),
                    this::fail));
  }

  private void fail(Failure failure) {
    answer.completeExceptionally(new OperationFailed(failure));
  }
}
