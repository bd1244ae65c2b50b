package io.oncefs.client.session.write;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.core.RetryCause;
import io.oncefs.client.core.RetryPolicy;
import io.oncefs.client.core.Tail;
import io.oncefs.client.core.TailRequest;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.AttemptTimeout;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to the primary of a file's tail, and retries by the {@link RetryPolicy} until
 * it is answered or the deadline passes. A refusal is believed only from a tail that was looked up
 * after the call began.
 */
final class PrimaryCall<R extends ChunkReply> {
  private final ClientContext context;
  private final FileTail tails;
  private final Function<Tail, ChunkRequest> requestFor;
  private final Class<R> expected;
  private final long beganNanos;
  private final long deadlineNanos;
  private final RetryPolicy retryPolicy;
  private final AttemptTimeout timeout = new AttemptTimeout();
  private final CompletableFuture<R> answer = new CompletableFuture<>();
  private @Nullable Tail tail;

  /** The time that an attempt gets for transfers, in addition to the usual timeout. */
  private LongSupplier transferNanos = () -> 0;

  private String lastProblem = "the file's last chunk was not found";

  private PrimaryCall(
      ClientContext context,
      FileTail tails,
      Function<Tail, ChunkRequest> requestFor,
      Class<R> expected,
      long deadlineNanos) {
    this.context = context;
    this.tails = tails;
    this.requestFor = requestFor;
    this.expected = expected;
    this.beganNanos = context.now();
    this.deadlineNanos = deadlineNanos;
    this.retryPolicy = new RetryPolicy(context.seed());
  }

  /** Sends the request, which must be idempotent. */
  static <R extends ChunkReply> CompletableFuture<R> ask(
      ClientContext context,
      FileTail tails,
      Function<ChunkId, ChunkRequest> requestFor,
      Class<R> expected,
      long deadlineNanos) {
    PrimaryCall<R> ask =
        new PrimaryCall<>(context, tails, requestFor.compose(Tail::chunk), expected, deadlineNanos);
    ask.findTail(TailRequest.fresh(ask.beganNanos));
    return ask.answer;
  }

  /** Like {@link #ask}, but tries the cached tail first. Its answer must be true forever. */
  static <R extends ChunkReply> CompletableFuture<R> askCachedTail(
      ClientContext context,
      FileTail tails,
      Function<ChunkId, ChunkRequest> requestFor,
      Class<R> expected,
      long deadlineNanos) {
    PrimaryCall<R> ask =
        new PrimaryCall<>(context, tails, requestFor.compose(Tail::chunk), expected, deadlineNanos);
    ask.findTail(TailRequest.any());
    return ask.answer;
  }

  /**
   * Like {@link #ask}, but tries any tail that meets a request first, and returns the one that
   * accepts.
   */
  static CompletableFuture<Tail> deliver(
      ClientContext context,
      FileTail tails,
      TailRequest first,
      LongSupplier transferNanos,
      Function<Tail, ChunkRequest> requestFor) {
    PrimaryCall<ChunkReply.Done> ask =
        new PrimaryCall<>(context, tails, requestFor, ChunkReply.Done.class, context.deadline());
    ask.transferNanos = transferNanos;
    ask.findTail(first);
    return ask.answer.thenApply(done -> Objects.requireNonNull(ask.tail));
  }

  private void findTail(TailRequest wanted) {
    context.when(
        tails.find(wanted, deadlineNanos), this::onTail, failure -> onNoTail(wanted, failure));
  }

  /** The lookup may have been another caller's, with an earlier deadline. */
  private void onNoTail(TailRequest wanted, Failure failure) {
    if (!failure.isTransient() && !retryPolicy.retriesQuota(failure)) {
      fail(failure);
      return;
    }
    long leftNanos = Math.max(0, deadlineNanos - context.now());
    long pauseNanos = retryPolicy.tailPauseNanos();
    if (pauseNanos < leftNanos) {
      context.loop().after(pauseNanos, () -> findTail(wanted));
    } else {
      Failure reported =
          tail == null
              ? failure
              : context.withPrimaryProblem(failure, lastProblem, deadlineNanos - beganNanos);
      context.loop().after(leftNanos, () -> fail(reported));
    }
  }

  private void onTail(Tail found) {
    boolean same = tail != null && tail.chunk().equals(found.chunk());
    tail = found;
    retryPolicy.onTail(same, context.now());
    sendWhenDue(found);
  }

  private void sendWhenDue(Tail to) {
    long now = context.now();
    if (now >= deadlineNanos) {
      fail(
          Failure.of(
                  Failure.Kind.UNAVAILABLE,
                  "no answer " + context.within(deadlineNanos - beganNanos) + ": " + lastProblem)
              .because(context.timeout(deadlineNanos - beganNanos)));
    } else if (retryPolicy.retryNanos() > now) {
      long pause = Math.min(retryPolicy.retryNanos(), deadlineNanos) - now;
      context.loop().after(pause, () -> sendWhenDue(to));
    } else {
      send(
          to,
          Math.min(
              timeout.nanos(context.settings().writer().silenceNanos()) + transferNanos.getAsLong(),
              deadlineNanos - now));
    }
  }

  private void send(Tail to, long timeoutNanos) {
    context.call(
        to.primary(),
        requestFor.apply(to),
        timeoutNanos,
        reply -> onReply(to, reply),
        (failure, detail) -> onFailure(to, RetryCause.of(failure), failure.describe(detail)));
  }

  private void onReply(Tail from, ChunkReply reply) {
    if (expected.isInstance(reply)) {
      answer.complete(expected.cast(reply));
    } else if (reply instanceof Refused refused) {
      RetryCause cause = RetryCause.of(refused.code());
      if (cause == RetryCause.FINAL
          || (cause == RetryCause.NEGATIVE && from.readNanos() >= beganNanos)) {
        fail(failureOf(refused));
      } else {
        onFailure(from, cause, refused.describe());
      }
    } else {
      onFailure(from, RetryCause.BUSY, "unexpected response type");
    }
  }

  private Failure failureOf(Refused refused) {
    return switch (refused.code()) {
      case WRITER_EXPIRED ->
          Failure.of(
              Failure.Kind.WRITER_EXPIRED,
              "the writer was removed from the file; choose another name");
      case WRITER_FENCED ->
          Failure.of(Failure.Kind.WRITER_FENCED, refused.message(), refused.detail());
      case OUT_OF_SEQUENCE -> Failures.outOfSequence(refused.detail());
      case SEQUENCE_REUSED -> Failures.sequenceReused(refused.detail());
      default -> Failures.ofRefusal(refused);
    };
  }

  private void onFailure(Tail from, RetryCause cause, String problem) {
    lastProblem = problem;
    if (cause == RetryCause.SILENT) {
      timeout.onTimeout();
    }
    context.stalls().onRetry(problem, answer);
    TailRequest wanted = retryPolicy.onFailure(cause, from.chunk(), context.now());
    if (wanted == null) {
      sendWhenDue(from);
    } else {
      findTail(wanted);
    }
  }

  private void fail(Failure failure) {
    answer.completeExceptionally(new OperationFailed(failure));
  }
}
