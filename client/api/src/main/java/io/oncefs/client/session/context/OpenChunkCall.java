package io.oncefs.client.session.context;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.core.RetryCause;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.Backoff;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
import java.util.concurrent.CompletableFuture;

/**
 * Sends a request to the primary of one open chunk. If the primary cannot answer, the chunk is
 * sealed, and the caller gets the sealed chunk instead.
 */
public final class OpenChunkCall<R extends ChunkReply> {
  /** The primary of a newly opened chunk may refuse requests for this long. */
  private static final long REFUSED_NANOS_MAX = 1_000_000_000L;

  private static final long BACKOFF_FIRST_NANOS = 4_000_000L;
  private static final long BACKOFF_CAP_NANOS = 500_000_000L;

  private final ClientContext context;
  private final ChunkRequest request;
  private final Class<R> expected;
  private final long beganNanos;
  private final long deadlineNanos;
  private final Backoff backoff;
  private final CompletableFuture<OpenChunkResult<R>> answer = new CompletableFuture<>();
  private ChunkInfo chunk;
  private int brokenConnections;
  private long firstRefusalNanos = Long.MAX_VALUE;
  private String lastProblem = "the primary was not asked";

  private OpenChunkCall(
      ClientContext context,
      ChunkInfo chunk,
      ChunkRequest request,
      Class<R> expected,
      long deadlineNanos) {
    this.context = context;
    this.chunk = chunk;
    this.request = request;
    this.expected = expected;
    this.beganNanos = context.now();
    this.deadlineNanos = deadlineNanos;
    this.backoff = new Backoff(BACKOFF_FIRST_NANOS, BACKOFF_CAP_NANOS, context.seed());
  }

  public static <R extends ChunkReply> CompletableFuture<OpenChunkResult<R>> ask(
      ClientContext context,
      ChunkInfo chunk,
      ChunkRequest request,
      Class<R> expected,
      long deadlineNanos) {
    OpenChunkCall<R> ask = new OpenChunkCall<>(context, chunk, request, expected, deadlineNanos);
    ask.attempt();
    return ask.answer;
  }

  private ChunkId chunkId() {
    return chunk.description().chunk();
  }

  private void attempt() {
    long remaining = deadlineNanos - context.now();
    if (remaining <= 0) {
      fail(
          Failure.of(
                  Failure.Kind.UNAVAILABLE,
                  chunkId()
                      + " not answered "
                      + context.within(deadlineNanos - beganNanos)
                      + ": "
                      + lastProblem)
              .because(context.timeout(deadlineNanos - beganNanos)));
      return;
    }
    context.call(
        chunk.description().primary().destination(),
        request,
        Math.min(remaining, context.settings().writer().silenceNanos()),
        this::onReply,
        (failure, detail) -> onFailure(RetryCause.of(failure), failure.describe(detail)));
  }

  private void onReply(ChunkReply reply) {
    if (expected.isInstance(reply)) {
      answer.complete(new OpenChunkResult<>(expected.cast(reply), chunk));
    } else if (reply instanceof Refused refused
        && refused.code() == Refused.Code.PERMISSION_DENIED) {
      fail(Failures.ofRefusal(refused));
    } else if (reply instanceof Refused refused) {
      onFailure(RetryCause.of(refused.code()), refused.describe());
    } else {
      onFailure(RetryCause.BUSY, "unexpected response type");
    }
  }

  private void onFailure(RetryCause cause, String problem) {
    lastProblem = problem;
    context.stalls().onRetry(problem, answer);
    switch (cause) {
      case BROKEN -> {
        brokenConnections++;
        if (brokenConnections == 1) {
          attempt();
        } else {
          seal(SealReason.PRIMARY_UNREACHABLE);
        }
      }
      case SILENT -> seal(SealReason.PRIMARY_UNREACHABLE);
      case RESTARTED -> seal(SealReason.PRIMARY_RESTARTED);
      case BUSY -> pauseThen(this::attempt);
      case MOVED, NEGATIVE, FINAL -> {
        firstRefusalNanos = Math.min(firstRefusalNanos, context.now());
        if (context.now() - firstRefusalNanos >= REFUSED_NANOS_MAX) {
          seal(SealReason.PRIMARY_UNREACHABLE);
        } else {
          pauseThen(this::describe);
        }
      }
    }
  }

  private void pauseThen(Runnable next) {
    context.loop().after(backoff.nextNanos(), next);
  }

  private void seal(SealReason reason) {
    context.when(
        context
            .masters()
            .ask(
                new SealChunk(chunkId(), reason, null, false),
                MasterReply.SealDecided.class,
                deadlineNanos),
        decided -> answer.complete(new OpenChunkResult<>(null, chunk.sealed(decided.at()))),
        this::onMasterFailure);
  }

  private void describe() {
    context.when(
        context.masters().ask(new DescribeChunk(chunkId()), MasterReply.Chunk.class, deadlineNanos),
        described -> {
          chunk = described.chunk();
          if (chunk.isOpen()) {
            attempt();
          } else {
            answer.complete(new OpenChunkResult<>(null, chunk));
          }
        },
        failure -> {
          if (failure.kind() == Failure.Kind.NOT_FOUND) {
            // A chunk that never started is removed from the chunk table, but its seal decision is
            // kept.
            seal(SealReason.PRIMARY_UNREACHABLE);
          } else {
            onMasterFailure(failure);
          }
        });
  }

  private void onMasterFailure(Failure failure) {
    fail(context.withPrimaryProblem(failure, lastProblem, deadlineNanos - beganNanos));
  }

  private void fail(Failure failure) {
    answer.completeExceptionally(new OperationFailed(failure));
  }
}
