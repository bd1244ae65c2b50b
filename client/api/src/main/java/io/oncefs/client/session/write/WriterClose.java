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
  static final long PATIENCE_NANOS = 1_000_000_000L;

  private final ClientContext context;
  private final WriterId writer;
  private final WriterEpoch epoch;
  private final long deadlineNanos;
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  private WriterClose(ClientContext context, WriterId writer, WriterEpoch epoch) {
    this.context = context;
    this.writer = writer;
    this.epoch = epoch;
    this.deadlineNanos = context.now() + PATIENCE_NANOS;
  }

  /** Done when it was heard or given up; never fails. */
  static CompletableFuture<Void> say(
      ClientContext context, Tail last, WriterId writer, WriterEpoch epoch) {
    WriterClose goodbye = new WriterClose(context, writer, epoch);
    goodbye.sayAt(last.info().description());
    return goodbye.over;
  }

  private void sayAt(ChunkDescription chunk) {
    context.call(
        chunk.primary().destination(),
        new CloseWriter(chunk.chunk(), writer, epoch),
        deadlineNanos - context.now(),
        reply -> {
          if (reply instanceof ChunkReply.Done) {
            over.complete(null);
          } else {
            lookBehind(chunk);
          }
        },
        (noAnswer, detail) -> lookBehind(chunk));
  }

  private void lookBehind(ChunkDescription tried) {
    if (isTooLate()) {
      over.complete(null);
      return;
    }
    context.when(
        context.lastChunkAside(tried.file(), deadlineNanos),
        last ->
            goOn(tried, last.filter(ChunkInfo::isOpen).map(ChunkInfo::description).orElse(tried)),
        noMaster -> over.complete(null));
  }

  private void goOn(ChunkDescription tried, ChunkDescription next) {
    if (isTooLate() || next.chunk().compareTo(tried.chunk()) <= 0) {
      over.complete(null);
    } else {
      sayAt(next);
    }
  }

  private boolean isTooLate() {
    return deadlineNanos - context.now() <= 0;
  }
}
