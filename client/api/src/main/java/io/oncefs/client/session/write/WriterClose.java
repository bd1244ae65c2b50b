package io.oncefs.client.session.write;

import io.oncefs.client.core.Tail;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest.CloseWriter;
import java.util.concurrent.CompletableFuture;

/**
 * Tells a file that an anonymous writer has finished, so that it is forgotten after an hour instead
 * of a week. The request follows the tail if the chunk has ended, asks the masters for no change,
 * and is given up after a second.
 */
final class WriterClose {
  static final long TIMEOUT_NANOS = 1_000_000_000L;

  private final ClientContext context;
  private final WriterId writer;
  private final WriterEpoch epoch;
  private final long deadlineNanos;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  private WriterClose(ClientContext context, WriterId writer, WriterEpoch epoch) {
    this.context = context;
    this.writer = writer;
    this.epoch = epoch;
    this.deadlineNanos = context.now() + TIMEOUT_NANOS;
  }

  /** Sends the request. The future completes when it is confirmed or given up, and never fails. */
  static CompletableFuture<Void> send(
      ClientContext context, Tail last, WriterId writer, WriterEpoch epoch) {
    WriterClose close = new WriterClose(context, writer, epoch);
    close.sendTo(last.info().description());
    return close.done;
  }

  private void sendTo(ChunkDescription chunk) {
    context.call(
        chunk.primary().destination(),
        new CloseWriter(chunk.chunk(), writer, epoch),
        deadlineNanos - context.now(),
        reply -> {
          if (reply instanceof ChunkReply.Done) {
            done.complete(null);
          } else {
            findNextTail(chunk);
          }
        },
        (noAnswer, detail) -> findNextTail(chunk));
  }

  private void findNextTail(ChunkDescription tried) {
    if (isExpired()) {
      done.complete(null);
      return;
    }
    context.when(
        context.lastChunkInBackground(tried.file(), deadlineNanos),
        last ->
            retryAt(
                tried, last.filter(ChunkInfo::isOpen).map(ChunkInfo::description).orElse(tried)),
        noMaster -> done.complete(null));
  }

  private void retryAt(ChunkDescription tried, ChunkDescription next) {
    if (isExpired() || next.chunk().compareTo(tried.chunk()) <= 0) {
      done.complete(null);
    } else {
      sendTo(next);
    }
  }

  private boolean isExpired() {
    return deadlineNanos - context.now() <= 0;
  }
}
