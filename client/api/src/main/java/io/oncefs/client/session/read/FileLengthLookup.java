package io.oncefs.client.session.read;

import io.oncefs.client.session.context.ClientContext;
import io.oncefs.client.session.context.OpenChunkCall;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply.CommittedTo;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds a file's length, linearizably and without leases. A fresh read at the masters names the
 * tail, and the tail's primary says how much of it is committed.
 */
public final class FileLengthLookup {
  private FileLengthLookup() {}

  /**
   * Looks up the committed length.
   *
   * @param chunks the file's cache, which learns what is found out about the last chunk
   */
  public static CompletableFuture<Long> of(
      ClientContext context, ChunkLocationCache chunks, long deadlineNanos) {
    return chunks
        .last(deadlineNanos)
        .thenCompose(
            last ->
                last.isEmpty()
                    ? CompletableFuture.completedFuture(0L)
                    : endOf(context, chunks, last.get(), deadlineNanos));
  }

  private static CompletableFuture<Long> endOf(
      ClientContext context, ChunkLocationCache chunks, ChunkInfo last, long deadlineNanos) {
    long start = last.description().start();
    if (last.sealedAt() != null) {
      long end = start + last.sealedAt().length();
      chunks.learn(List.of(last), end);
      return CompletableFuture.completedFuture(end);
    }
    return OpenChunkCall.ask(
            context,
            last,
            new CommittedLength(last.description().chunk()),
            CommittedTo.class,
            deadlineNanos)
        .thenApply(
            answered -> {
              CommittedTo committed = answered.reply();
              Position sealedAt = answered.chunk().sealedAt();
              long length =
                  committed != null ? committed.length() : sealedAt != null ? sealedAt.length() : 0;
              chunks.learn(List.of(answered.chunk()), start + length);
              return start + length;
            });
  }
}
