package io.oncefs.client.session.read;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.ListChunks;
import io.oncefs.protocol.file.Revisions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * Checks whether a restore of the masters has invalidated what one reader knows of a file. Restored
 * masters do not know the chunks that were opened after their backup, so new appends reuse the same
 * offsets. A reader that continued there would mix unrelated data. Thread-safe.
 */
final class RestoreCheck {
  private final ClientContext context;
  private final ChunkLocationCache chunks;

  /** The file's newest chunk when the reader's knowledge was last valid, or 0 if it had none. */
  private final AtomicLong seen;

  RestoreCheck(ClientContext context, ChunkLocationCache chunks) {
    this.context = context;
    this.chunks = chunks;
    this.seen = new AtomicLong(chunks.newest());
  }

  /** Whether this client has learned of a restore since then. */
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
   * Returns the length if the file still has that many of its earlier bytes, and otherwise fails.
   * It has them if the last one is from before the restore.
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
                      if (answer.chunks().stream()
                              .noneMatch(each -> holdsOldEnd(each, length, before))
                          && !hasTrimmedOldEnd(answer, length, before)) {
                        return OperationFailed.future(rolledBack(length));
                      }
                      seen.accumulateAndGet(newest, Math::max);
                      return CompletableFuture.completedFuture(length);
                    }));
  }

  private static boolean holdsOldEnd(ChunkInfo chunk, long length, long newestThen) {
    long start = chunk.start();
    return !ChunkLocationCache.isRestoreBetween(newestThen, chunk.description().chunk().value())
        && start < length
        && (chunk.sealedAt() == null || length <= chunk.end());
  }

  /**
   * A trimmed byte has no chunk. It is from before the restore if a later byte was appended before
   * the restore, or if the first revision since the restore begins after it.
   */
  private boolean hasTrimmedOldEnd(MasterReply.Chunks answer, long length, long newestThen) {
    FileLayout layout = answer.layout();
    if (layout == null || length > layout.firstOffset()) {
      return false;
    }
    // A revision that begins after a restore has its number from above the gap in the chunk ids.
    LongPredicate isNew = number -> ChunkLocationCache.isRestoreBetween(newestThen, number);
    Revisions revisions = layout.revisions();
    return (isNew.test(revisions.latest()) && !isNew.test(revisions.at(length).number()))
        || answer.chunks().stream()
            .anyMatch(
                each ->
                    each.wasAppendedTo(chunks.file())
                        && length <= each.start()
                        && !isNew.test(each.description().chunk().value()));
  }

  /** Returns the failure for a reader that has seen this length. */
  Failure rolledBack(long length) {
    return Failure.of(
        Failure.Kind.ROLLED_BACK,
        "the masters were restored to a state in which "
            + chunks.file()
            + " is shorter than the "
            + length
            + " bytes that this reader has seen, so its content may differ; open the file again");
  }
}
