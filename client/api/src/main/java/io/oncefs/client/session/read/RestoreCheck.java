package io.oncefs.client.session.read;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.ListChunks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Whether what one reader knows of a file is still so. Masters that are restored from an earlier
 * state do not know the chunks that were opened after it, and what is appended then lies at the
 * same offsets in others: who goes on there goes on in the middle of something else. For any
 * thread.
 */
final class RestoreCheck {
  private final ClientContext context;
  private final ChunkLocationCache chunks;

  /** The file's newest chunk when all that the reader knew was so; 0 if there was none. */
  private final AtomicLong seen;

  RestoreCheck(ClientContext context, ChunkLocationCache chunks) {
    this.context = context;
    this.chunks = chunks;
    this.seen = new AtomicLong(chunks.newest());
  }

  /** Whether masters were restored since, as far as this client has heard. */
  boolean isDue() {
    long before = seen.get();
    long newest = chunks.newest();
    if (ChunkLocationCache.isRestoreBetween(before, newest)) {
      return true;
    }
    if (newest > before) {
      seen.compareAndSet(before, newest);
    }
    return false;
  }

  /**
   * Gives the length back if the file still has so many of the bytes it had, else fails: they are
   * there as long as the last of them is in a chunk from before the restore.
   */
  CompletableFuture<Long> check(long length) {
    long before = seen.get();
    long newest = chunks.newest();
    if (length == 0) {
      seen.accumulateAndGet(newest, Math::max);
      return CompletableFuture.completedFuture(length);
    }
    return context.onLoop(
        () ->
            context
                .masters()
                .ask(
                    new ListChunks(chunks.file(), length - 1, 1, true),
                    MasterReply.Chunks.class,
                    context.deadline())
                .thenCompose(
                    answer -> {
                      if (answer.chunks().stream().noneMatch(each -> had(each, length, before))) {
                        return OperationFailed.future(lost(length));
                      }
                      seen.accumulateAndGet(newest, Math::max);
                      return CompletableFuture.completedFuture(length);
                    }));
  }

  private static boolean had(ChunkInfo chunk, long length, long newestThen) {
    long start = chunk.start();
    return !ChunkLocationCache.isRestoreBetween(newestThen, chunk.description().chunk().value())
        && start < length
        && (chunk.sealedAt() == null || length <= chunk.end());
  }

  /** What a reader is told who knew of so many bytes. */
  Failure lost(long length) {
    return Failure.of(
        Failure.Kind.ROLLED_BACK,
        "the masters were restored to a state in which "
            + chunks.file()
            + " is shorter than the "
            + length
            + " bytes that this reader has seen, so its content may differ; open the file again");
  }
}
