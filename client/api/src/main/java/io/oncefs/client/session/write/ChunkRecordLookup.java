package io.oncefs.client.session.write;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.client.session.context.OpenChunkCall;
import io.oncefs.client.session.context.OpenChunkResult;
import io.oncefs.client.session.context.ReplicaRound;
import io.oncefs.common.Backoff;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.CommittedTo;
import io.oncefs.protocol.ChunkReply.FoundRecords;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.ChunkRequest.FindRecords;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.protocol.ReplicaLocation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Looks up idempotency records in one chunk, such that a missing record is really absent. A sealed
 * chunk is read at a replica that knows the seal. An open one is read at its primary, which must
 * then show that it still leads.
 */
final class ChunkRecordLookup {
  private static final long BACKOFF_FIRST_NANOS = 10_000_000L;
  private static final long BACKOFF_CAP_NANOS = 1_000_000_000L;

  private final ClientContext context;
  private final FindRecords request;
  private final long deadlineNanos;
  private final Backoff backoff;
  private final int firstReplica;
  private final CompletableFuture<OpenChunkResult<FoundRecords>> answer = new CompletableFuture<>();

  /**
   * The timeout for one replica, which scans all records of the chunk. It doubles after each failed
   * round.
   */
  private long attemptNanos;

  private ChunkRecordLookup(ClientContext context, FindRecords request, long deadlineNanos) {
    this.context = context;
    this.request = request;
    this.deadlineNanos = deadlineNanos;
    this.backoff = new Backoff(BACKOFF_FIRST_NANOS, BACKOFF_CAP_NANOS, context.seed());
    this.firstReplica = context.host().entropy().nextInt(64);
    this.attemptNanos = context.settings().readAttemptNanos();
  }

  /** Runs the lookup. The result's reply is never null. */
  static CompletableFuture<OpenChunkResult<FoundRecords>> find(
      ClientContext context, ChunkInfo chunk, FindRecords request, long deadlineNanos) {
    ChunkRecordLookup lookup = new ChunkRecordLookup(context, request, deadlineNanos);
    lookup.ask(chunk);
    return lookup.answer;
  }

  private void ask(ChunkInfo chunk) {
    Position sealedAt = chunk.sealedAt();
    if (sealedAt == null) {
      askPrimary(chunk);
    } else if (sealedAt.lsn() == 0) {
      // The chunk never started, so no replica needs to know it.
      answer.complete(
          new OpenChunkResult<>(new FoundRecords(List.of(), true, true, 0, List.of(), 0), chunk));
    } else {
      askReplicas(chunk);
    }
  }

  /**
   * Asks the primary, and requests the committed length before and after. During a direct write,
   * the primary may not know the last append, and delays the length until it does. A restarted
   * primary may not know all commits, and refuses to report the length.
   */
  private void askPrimary(ChunkInfo chunk) {
    afterLength(
        chunk,
        () ->
            context.when(
                OpenChunkCall.ask(context, chunk, request, FoundRecords.class, deadlineNanos),
                this::onPrimaryReply,
                this::fail));
  }

  private void onPrimaryReply(OpenChunkResult<FoundRecords> found) {
    if (found.reply() == null) {
      ask(found.chunk());
    } else if (found.reply().sealed()) {
      answer.complete(found);
    } else {
      afterLength(found.chunk(), () -> answer.complete(found));
    }
  }

  /**
   * Runs {@code next} once the primary has reported the length. If the chunk is sealed instead,
   * asks its replicas.
   */
  private void afterLength(ChunkInfo chunk, Runnable next) {
    CommittedLength length = new CommittedLength(request.chunk());
    context.when(
        OpenChunkCall.ask(context, chunk, length, CommittedTo.class, deadlineNanos),
        result -> {
          if (result.reply() == null) {
            ask(result.chunk());
          } else {
            next.run();
          }
        },
        this::fail);
  }

  private void askReplicas(ChunkInfo chunk) {
    List<ReplicaLocation> replicas = new ArrayList<>(chunk.description().replicas());
    Collections.rotate(replicas, -firstReplica);
    context.when(
        ReplicaRound.ask(
            replicas,
            each -> context.call(each.destination(), request, attemptNanos),
            ChunkRecordLookup::isFinal),
        reply -> {
          if (reply instanceof ChunkReply.Refused refused) {
            fail(Failures.ofRefusal(refused));
          } else {
            answer.complete(new OpenChunkResult<>((FoundRecords) reply, chunk));
          }
        },
        failure -> nextRound(failure.message()));
  }

  /** A replica that does not know the seal may not know all commits. */
  private static boolean isFinal(ChunkReply reply) {
    return reply instanceof ChunkReply.Refused refused
        ? refused.code() == ChunkReply.Refused.Code.PERMISSION_DENIED
        : reply instanceof FoundRecords found && found.sealed();
  }

  private void nextRound(String lastProblem) {
    if (context.now() >= deadlineNanos) {
      fail(
          Failure.of(
                  Failure.Kind.UNAVAILABLE,
                  "no replica of "
                      + request.chunk()
                      + " answered "
                      + context.within(context.settings().requestNanos())
                      + ": "
                      + lastProblem)
              .because(Reason.Plain.REQUEST_TIMEOUT));
      return;
    }
    context.stalls().onRetry(lastProblem, answer);
    attemptNanos = Backoff.doubled(attemptNanos, 1, context.settings().requestNanos());
    context
        .loop()
        .after(
            backoff.nextNanos(),
            () ->
                context.when(
                    context
                        .masters()
                        .ask(
                            new DescribeChunk(request.chunk()),
                            MasterReply.Chunk.class,
                            deadlineNanos),
                    described -> ask(described.chunk()),
                    this::fail));
  }

  private void fail(Failure failure) {
    answer.completeExceptionally(new OperationFailed(failure));
  }
}
