package io.oncefs.client.session.read;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.client.session.context.OpenChunkCall;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply.CommittedTo;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.MasterReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds a file's length, linearizably and without leases. A fresh read at the masters names the
 * tail, and the tail's primary says how much of it is committed.
 */
public final class FileLengthLookup {
  private FileLengthLookup() {}

  /**
   * A committed length, and the layout that it belongs to.
   *
   * @param appendedMillis when the open tail was last appended to, by its primary's wall clock; 0
   *     if not known
   */
  public record Measured(long length, FileLayout layout, long appendedMillis) {}

  /**
   * Looks up the committed length.
   *
   * @param chunks the file's cache, which is updated with the last chunk
   */
  public static CompletableFuture<Long> of(
      ClientContext context, ChunkLocationCache chunks, long deadlineNanos) {
    return measure(context, chunks, deadlineNanos).thenApply(Measured::length);
  }

  /** Looks up the committed length, with the layout and the time of the last append. */
  public static CompletableFuture<Measured> measure(
      ClientContext context, ChunkLocationCache chunks, long deadlineNanos) {
    return chunks
        .end(true, deadlineNanos)
        .thenCompose(answer -> measure(context, chunks, answer, deadlineNanos));
  }

  /** Continues with a reply of the masters that ends with the file's last extent. */
  static CompletableFuture<Measured> measure(
      ClientContext context,
      ChunkLocationCache chunks,
      MasterReply.Chunks end,
      long deadlineNanos) {
    FileLayout layout = end.layoutOrPlain();
    ChunkInfo tail = layout.openTail();
    if (tail == null) {
      chunks.addChunks(end.chunks(), layout.truncations().count(), layout.sealedLength());
      return CompletableFuture.completedFuture(new Measured(layout.sealedLength(), layout, 0));
    }
    return endOf(context, chunks, layout, tail, deadlineNanos)
        .exceptionallyCompose(
            // The chunk may have been sealed and freed meanwhile, while its file still exists.
            thrown ->
                OperationFailed.failureOf(thrown).kind() == Failure.Kind.NOT_FOUND
                    ? measure(context, chunks, deadlineNanos)
                    : CompletableFuture.failedFuture(thrown));
  }

  private static CompletableFuture<Measured> endOf(
      ClientContext context,
      ChunkLocationCache chunks,
      FileLayout layout,
      ChunkInfo tail,
      long deadlineNanos) {
    return OpenChunkCall.ask(
            context,
            tail,
            new CommittedLength(tail.description().chunk()),
            CommittedTo.class,
            deadlineNanos)
        .thenCompose(answered -> {
          CommittedTo committed = answered.reply();
          if (committed == null) {
            return endOfSealed(context, chunks, layout, answered.chunk(), deadlineNanos);
          }
          long length = tail.start() + committed.length();
          chunks.addChunks(List.of(answered.chunk()), layout.truncations().count(), length);
          return CompletableFuture.completedFuture(
              new Measured(length, layout, committed.appendedMillis()));
        });
  }

  /**
   * The seal of a restored tail keeps the parts of transactions that the log has not committed, and
   * truncates the file before them. So the end of that chunk is a length of the file only if there
   * was no truncation.
   */
  private static CompletableFuture<Measured> endOfSealed(
      ClientContext context,
      ChunkLocationCache chunks,
      FileLayout layout,
      ChunkInfo sealed,
      long deadlineNanos) {
    long truncations = layout.truncations().count();
    return chunks
        .end(true, deadlineNanos)
        .thenCompose(answer -> {
          if (answer.layoutOrPlain().truncations().count() != truncations) {
            return measure(context, chunks, deadlineNanos);
          }
          chunks.addChunks(List.of(sealed), truncations, sealed.end());
          return CompletableFuture.completedFuture(new Measured(sealed.end(), layout, 0));
        });
  }
}
