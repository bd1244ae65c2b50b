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

  /** The file's latest revision at that time, or -1 if it was not known. */
  private final AtomicLong seenRevision;

  RestoreCheck(ClientContext context, ChunkLocationCache chunks) {
    this.context = context;
    this.chunks = chunks;
    this.seen = new AtomicLong(chunks.newest());
    this.seenRevision = new AtomicLong(chunks.revision());
  }

  /** Whether this client has learned of a restore since then. */
  boolean isDue() {
    long before = seen.get();
    long newest = chunks.newest();
    long revisionBefore = seenRevision.get();
    long revision = chunks.revision();
    if (ChunkLocationCache.isRestoreBetween(before, newest)
        || ChunkLocationCache.isGapBetweenRevisions(revisionBefore, revision)) {
      return true;
    }
    if (revision > revisionBefore) {
      seenRevision.compareAndSet(revisionBefore, revision);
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
    long revisionBefore = seenRevision.get();
    long revision = chunks.revision();
    if (length == 0) {
      advanceTo(newest, revision);
      return CompletableFuture.completedFuture(length);
    }
    return context.onLoop(
        () ->
            context
                .masters()
                .ask(
                    new ListChunks(chunks.file(), length - 1, 1, true).afterSalvage(),
                    MasterReply.Chunks.class,
                    context.deadline())
                .thenCompose(
                    answer -> {
                      if ((ChunkLocationCache.isRestoreBetween(before, newest)
                              && !hasOldEnd(answer, length, before))
                          || hasGrownAgain(answer, length, before, revisionBefore)) {
                        return OperationFailed.future(rolledBack(length));
                      }
                      advanceTo(newest, revision);
                      return CompletableFuture.completedFuture(length);
                    }));
  }

  private void advanceTo(long newest, long revision) {
    seen.accumulateAndGet(newest, Math::max);
    seenRevision.accumulateAndGet(revision, Math::max);
  }

  /**
   * Whether the last byte was put into the file after a restore, and not by the salvage. The id of
   * its chunk does not show that, because a commit or a concat can add a chunk of any age.
   */
  private boolean hasGrownAgain(
      MasterReply.Chunks answer, long length, long newestThen, long revisionThen) {
    FileLayout layout = answer.layoutOrPlain();
    Revisions.Entry entry = layout.revisions().at(length);
    // The first truncation of a promoted copy also leaves a gap. It is reported as a truncation.
    boolean cutCopy =
        layout.revisions().origin() != 0
            && layout.truncations().cuts().stream().anyMatch(cut -> cut.length() == entry.start());
    boolean salvaged =
        hasOldEnd(answer, length, newestThen)
            && answer.chunks().stream().allMatch(each -> each.wasAppendedTo(chunks.file()));
    return ChunkLocationCache.isGapBetweenRevisions(revisionThen, entry.number())
        && !cutCopy
        && !salvaged;
  }

  private boolean hasOldEnd(MasterReply.Chunks answer, long length, long newestThen) {
    return answer.chunks().stream().anyMatch(each -> holdsOldEnd(each, length, newestThen))
        || hasTrimmedOldEnd(answer, length, newestThen);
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
