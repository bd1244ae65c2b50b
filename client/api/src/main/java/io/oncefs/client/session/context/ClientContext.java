package io.oncefs.client.session.context;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.common.AppendSizeEstimator;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.PendingOperations;
import io.oncefs.client.session.common.SessionEvents;
import io.oncefs.client.session.common.SessionSettings;
import io.oncefs.client.session.common.StallReporter;
import io.oncefs.client.session.master.MasterClient;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.ListChunks;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The state that all drivers of one client share. Their methods are called on the event loop, and
 * their futures complete on it, unless a method says otherwise.
 *
 * @param readAheadPermits the number of pieces that all readers together may still read ahead
 */
public record ClientContext(
    Host host,
    EventLoop loop,
    ChunkCalls chunkCalls,
    MasterClient masters,
    SessionSettings settings,
    SessionEvents events,
    StallReporter stalls,
    PendingOperations pending,
    Semaphore readAheadPermits,
    AppendSizeEstimator appendSize) {

  public long now() {
    return host.clock().nanos();
  }

  public long deadline() {
    return now() + settings.requestNanos();
  }

  /** Describes the time that an operation had, for its timeout message. */
  public String within(long allowedNanos) {
    return Failures.within(allowedNanos, settings.requestNanos());
  }

  /** Returns the reason of a timeout that {@link #within} describes. */
  public Reason timeout(long allowedNanos) {
    return Failures.timeout(allowedNanos, settings.requestNanos());
  }

  /**
   * Adds a primary's problem to the timeout of the request to the masters that followed it. The
   * primary may have used up the time, so that timeout alone would blame healthy masters. Other
   * failures are returned unchanged.
   *
   * @param allowedNanos the time that the whole operation had
   */
  public Failure withPrimaryProblem(Failure failure, String problem, long allowedNanos) {
    if (failure.kind() != Failure.Kind.UNAVAILABLE) {
      return failure;
    }
    return Failure.of(
            failure.kind(),
            "no answer "
                + within(allowedNanos)
                + "; the primary failed: "
                + problem
                + "; the next request to the masters failed too: "
                + failure.message(),
            failure.detail())
        .because(timeout(allowedNanos));
  }

  public long seed() {
    return host.entropy().nextLong();
  }

  /**
   * Starts an operation on the loop, from any thread. The future completes even if the client is
   * closed.
   */
  public <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> operation) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    pending.add(outcome);
    loop.execute(() -> forward(operation.get(), outcome));
    return outcome;
  }

  /** Returns a future with the same outcome that completes on the loop. */
  public <T> CompletableFuture<T> backOnLoop(CompletableFuture<T> future) {
    return future.whenCompleteAsync((value, failed) -> {}, loop);
  }

  /**
   * Runs one of the callbacks when the future completes. Unlike with a plain future, an exception
   * from the callback is reported as a fault.
   */
  public <T> void when(
      CompletableFuture<T> future, Consumer<T> onValue, Consumer<Failure> onFailure) {
    CompletableFuture<Void> unused =
        future.handle((value, thrown) -> {
          try {
            if (thrown == null) {
              onValue.accept(value);
            } else {
              onFailure.accept(OperationFailed.failureOf(thrown));
            }
          } catch (RuntimeException | Error defect) {
            host.faults().fatal("a callback of the client failed", defect);
          }
          return null;
        });
  }

  /** Completes one future with the outcome of another. */
  <T> void forward(CompletableFuture<T> from, CompletableFuture<T> to) {
    when(from, to::complete, failure -> fail(to, failure));
  }

  public void fail(CompletableFuture<?> future, Failure failure) {
    future.completeExceptionally(new OperationFailed(failure));
  }

  /**
   * Returns the last chunk that was appended to, as of after this call, or empty if there is none.
   * Fails as not found if the file was deleted.
   */
  public CompletableFuture<Optional<ChunkInfo>> lastChunk(FileId file, long deadlineNanos) {
    return chunkAt(file, Long.MAX_VALUE, deadlineNanos);
  }

  /** Like {@link #lastChunk}, but waits while restored masters may lack the file's last chunks. */
  public CompletableFuture<Optional<ChunkInfo>> lastChunkAfterSalvage(
      FileId file, long deadlineNanos) {
    ListChunks request = new ListChunks(file, Long.MAX_VALUE, 1).afterSalvage();
    return last(masters.ask(request, MasterReply.Chunks.class, deadlineNanos));
  }

  /** Like {@link #lastChunk}, but retries are not reported as a stall. */
  public CompletableFuture<Optional<ChunkInfo>> lastChunkInBackground(
      FileId file, long deadlineNanos) {
    return last(
        masters.askInBackground(
            new ListChunks(file, Long.MAX_VALUE, 1), MasterReply.Chunks.class, deadlineNanos));
  }

  /**
   * Returns the chunk that covers an offset. Returns the last chunk if none does, or if the file
   * has a layout.
   */
  public CompletableFuture<Optional<ChunkInfo>> chunkAt(
      FileId file, long offset, long deadlineNanos) {
    return last(
        masters.ask(new ListChunks(file, offset, 1), MasterReply.Chunks.class, deadlineNanos));
  }

  private static CompletableFuture<Optional<ChunkInfo>> last(
      CompletableFuture<MasterReply.Chunks> listed) {
    return listed.thenApply(answer -> Optional.ofNullable(answer.layoutOrPlain().lastChunk()));
  }

  /** Reports a replica's checksum mismatch to the masters, in the background. */
  public void reportDamage(ChunkId chunk, StoreId store) {
    when(
        masters.askInBackground(
            new MasterRequest.ReportDamage(chunk, store), MasterReply.Noted.class, deadline()),
        noted -> {},
        failure -> {});
  }

  /** Sends a request to a chunkserver. The future fails as unavailable if there is no reply. */
  public CompletableFuture<ChunkReply> call(
      Destination to, ChunkRequest request, long timeoutNanos) {
    CompletableFuture<ChunkReply> reply = new CompletableFuture<>();
    call(
        to,
        request,
        timeoutNanos,
        reply::complete,
        (failure, detail) ->
            fail(reply, Failure.of(Failure.Kind.UNAVAILABLE, failure.describe(detail))));
    return reply;
  }

  /** Sends a request to a chunkserver. The callbacks run on the loop. */
  public void call(
      Destination to,
      ChunkRequest request,
      long timeoutNanos,
      Consumer<ChunkReply> onReply,
      BiConsumer<CallFailure, String> onFailure) {
    call(to, request, timeoutNanos, loop::runHereOrExecute, onReply, onFailure);
  }

  /**
   * Sends a request to a chunkserver.
   *
   * @param replies runs {@code onReply} on the loop
   */
  public void call(
      Destination to,
      ChunkRequest request,
      long timeoutNanos,
      Executor replies,
      Consumer<ChunkReply> onReply,
      BiConsumer<CallFailure, String> onFailure) {
    chunkCalls.call(
        to,
        request,
        timeoutNanos,
        new CallListener<>() {
          @Override
          public void onReply(ChunkReply reply) {
            replies.execute(() -> onReply.accept(reply));
          }

          @Override
          public void onFailure(CallFailure failure, String detail) {
            loop.execute(() -> onFailure.accept(failure, detail));
          }
        });
  }
}
