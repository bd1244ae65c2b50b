package io.oncefs.client.session.context;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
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
 * What every driver of one client shares. All of them live on the one loop: their methods are
 * called on it and their futures complete on it, unless a method says otherwise.
 *
 * @param piecesAhead what all {@code ReadAhead}s together may still ask for
 */
public record ClientContext(
    Host host,
    EventLoop loop,
    ChunkCalls chunkCalls,
    MasterClient masters,
    SessionSettings settings,
    SessionEvents events,
    StallReporter stalls,
    PendingOperations work,
    Semaphore piecesAhead,
    AppendSizeEstimator appendSize) {

  public long now() {
    return host.clock().nanos();
  }

  public long deadline() {
    return now() + settings.requestNanos();
  }

  /** Names the time that an operation had, for its timeout message. */
  public String within(long allowedNanos) {
    return Failures.within(allowedNanos, settings.requestNanos());
  }

  public long seed() {
    return host.entropy().nextLong();
  }

  /**
   * Begins something on the loop, from any thread; its outcome is heard even if the client is
   * closed.
   */
  public <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> begin) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    work.add(outcome);
    loop.execute(() -> pass(begin.get(), outcome));
    return outcome;
  }

  /** The same outcome, but heard on the loop. */
  public <T> CompletableFuture<T> backOnLoop(CompletableFuture<T> anywhere) {
    return anywhere.whenCompleteAsync((value, failed) -> {}, loop);
  }

  /**
   * Goes on when the future has its value or its failure. Unlike a bare callback of the future,
   * what goes wrong in here is not swallowed.
   */
  public <T> void when(
      CompletableFuture<T> future, Consumer<T> onValue, Consumer<Failure> onFailure) {
    CompletableFuture<Void> unused =
        future.handle(
            (value, thrown) -> {
              try {
                if (thrown == null) {
                  onValue.accept(value);
                } else {
                  onFailure.accept(OperationFailed.failureOf(thrown));
                }
              } catch (RuntimeException | Error broken) {
                host.faults().fatal("a callback of the client failed", broken);
              }
              return null;
            });
  }

  /** Hands an outcome on. */
  <T> void pass(CompletableFuture<T> from, CompletableFuture<T> to) {
    when(from, to::complete, failure -> fail(to, failure));
  }

  public void fail(CompletableFuture<?> future, Failure failure) {
    future.completeExceptionally(new OperationFailed(failure));
  }

  /**
   * The last chunk that was appended to, as of after this call; empty if there is none. Fails as
   * not found once the file was deleted.
   */
  public CompletableFuture<Optional<ChunkInfo>> lastChunk(FileId file, long deadlineNanos) {
    return chunkAt(file, Long.MAX_VALUE, deadlineNanos);
  }

  /** The same if nobody waits for it. */
  public CompletableFuture<Optional<ChunkInfo>> lastChunkAside(FileId file, long deadlineNanos) {
    return last(
        masters.askAside(
            new ListChunks(file, Long.MAX_VALUE, 1), MasterReply.Chunks.class, deadlineNanos));
  }

  /**
   * The same for the chunk that covers an offset; the last one if none does, or if the file has a
   * layout.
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

  /** Tells the masters that a replica gave other bytes than it said; nobody waits for it. */
  public void reportDamage(ChunkId chunk, StoreId store) {
    when(
        masters.askAside(
            new MasterRequest.ReportDamage(chunk, store), MasterReply.Noted.class, deadline()),
        noted -> {},
        failure -> {});
  }

  /** Asks a chunkserver; the outcome is heard on the loop. */
  public void call(
      Destination to,
      ChunkRequest request,
      long timeoutNanos,
      Consumer<ChunkReply> onReply,
      BiConsumer<CallFailure, String> onFailure) {
    call(to, request, timeoutNanos, loop::hereOrThere, onReply, onFailure);
  }

  /**
   * The same.
   *
   * @param replies runs what hears of a reply, on the loop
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
