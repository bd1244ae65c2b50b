package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FileLayout.Truncations;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.TransactionBatch;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.mirror.MirrorCopy;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Extends the copy of one file. Appends are replayed as soon as they are committed, even ahead of
 * the feed. Bytes that came from a transaction or from another file wait until they are
 * <i>released</i>, because they may belong to a commit whose event the mirror has yet to read.
 */
final class FileCopy {
  private static final int EXTENTS_PER_LIST = 64;

  /** A replica of an open chunk may learn of a commit a little later than the mirror. */
  private static final long LAG_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final int LAG_PAUSES_MAX = 200;

  final FileId source;
  final FileId target;
  final long chunkBytes;
  private final Link link;
  private final SourceChunks chunks;
  private final List<Prefix> released = new ArrayList<>();

  /** The extents from the last listing, which belong to {@link #layout}. */
  private final Deque<ChunkInfo> extents = new ArrayDeque<>();

  private FileLayout layout = FileLayout.endingWith(null);
  private long truncations;
  private long firstOffset;
  private long length;
  private long releasedLength;

  /**
   * The first readable offset when the file entered the tree. Nothing before it counts as skipped.
   */
  private long expectedFrom;

  /** The id of the last source chunk whose writers the copy has completely. */
  private long settledChunk;

  private @Nullable Resume resume;
  private int lagPauses;
  private Revisions revisions;

  /** See {@link MirrorCopy.State#reusableFrom}. */
  private long reusableFrom;

  /** Its last steps at the target. */
  private CompletableFuture<Void> steps = Link.done();

  private boolean cancelled;

  /** The next batch to fetch from a chunk, and its file offset. */
  private record Resume(ChunkId chunk, long lsn, long offset) {}

  /**
   * @param length the copy's committed length, including an open tail
   */
  FileCopy(Link link, SourceChunks chunks, MirrorCopy stored, long length) {
    this.link = link;
    this.chunks = chunks;
    this.source = stored.source();
    this.target = stored.file().file();
    this.chunkBytes = stored.file().options().chunkBytes();
    this.truncations = stored.truncations();
    this.firstOffset = stored.file().firstOffset();
    this.settledChunk = stored.settledChunk();
    this.length = length;
    this.revisions = stored.file().revisions();
    this.reusableFrom = stored.state().reusableFrom();
  }

  long length() {
    return length;
  }

  /** Returns where a prefix ends after the truncations that the copy has followed. */
  long endOf(Prefix prefix) {
    return prefix.lengthAfter(layout.truncations());
  }

  /** Allows every byte of a prefix to be copied, because no commit in it is still to be applied. */
  void release(Prefix prefix) {
    released.add(prefix);
  }

  void expectFrom(long offset) {
    expectedFrom = Math.max(expectedFrom, offset);
  }

  /**
   * Stops the copying. The future completes once no step can reach a later copy of the same file.
   */
  CompletableFuture<Void> cancel() {
    cancelled = true;
    return steps;
  }

  /** A step with an unknown outcome may still arrive, so its failure ends the session. */
  private CompletableFuture<Void> apply(List<MirrorStep> next) {
    if (cancelled) {
      return Link.retry("the copy of " + source + " has ended");
    }
    steps =
        link.apply(next)
            .exceptionallyCompose(FileCopy::notAboutTheSource)
            .whenComplete(
                (done, thrown) -> {
                  if (thrown != null) {
                    link.abandon(OperationFailed.failureOf(thrown));
                    link.broken.completeExceptionally(thrown);
                  }
                });
    return steps;
  }

  /** Notes that a transaction has appended to the copy. */
  void committedTo(long end) {
    length = end;
  }

  /**
   * Copies a committed prefix, but stops at bytes that are not released, and after about {@code
   * bytesMax}. Also follows the source's truncations and trims. Fails as not found if the source is
   * gone.
   */
  CompletableFuture<Void> copy(Prefix goal, long bytesMax) {
    long start = length;
    return list(length)
        .thenCompose(
            listed ->
                link.repeat(
                    () ->
                        reusableFrom >= 0 && length >= reusableFrom
                            ? reuse()
                            : cancelled || length >= endOf(goal) || length - start >= bytesMax
                                ? completedFuture(false)
                                : copyPiece(goal)))
        .thenCompose(
            copied ->
                lacksWriters()
                    ? copyWriters(Objects.requireNonNull(layout.openTail()))
                    : Link.done());
  }

  /**
   * Takes the bytes that the old tree has too. They are older than every commit in the feed, so
   * they need no release.
   */
  private CompletableFuture<Boolean> reuse() {
    return apply(List.of(new MirrorStep.Reuse(source, layout.sealedLength())))
        .thenCompose(
            applied ->
                link.askTarget(
                    new MasterRequest.ListCopies(link.settings.target(), List.of(source), 0),
                    MasterReply.Copies.class))
        .exceptionallyCompose(FileCopy::notAboutTheSource)
        .thenApply(
            reply -> {
              reusableFrom = -1;
              reply.copies().forEach(each -> length = Math.max(length, each.file().sealedLength()));
              return true;
            });
  }

  /**
   * Returns whether the copy ends where the source's open tail begins, and has yet to get the
   * writer table of that tail. Nothing else may still know of the records that were trimmed, cut
   * off or reused.
   */
  boolean lacksWriters() {
    ChunkInfo tail = layout.openTail();
    return tail != null
        && tail.start() == length
        && (firstOffset > 0 || truncations > 0 || !revisions.entries().isEmpty())
        && (resume == null || !resume.chunk().equals(tail.description().chunk()));
  }

  /**
   * A tail that was only just opened cannot be read yet, so a failure leaves it to the next poll.
   */
  private CompletableFuture<Void> copyWriters(ChunkInfo tail) {
    return chunks
        .batches(tail, 0, 1)
        .handle((frame, thrown) -> Optional.ofNullable(thrown == null ? frame.first() : null))
        .thenCompose(
            first -> {
              if (first.isEmpty()) {
                return link.pause(LAG_PAUSE_NANOS);
              }
              ReplayBuilder replay = new ReplayBuilder(length, chunkBytes);
              replay.addWriters(first.get().writers());
              Resume next = new Resume(tail.description().chunk(), 1, length);
              return send(replay).thenRun(() -> resume = next);
            });
  }

  /** Yields false if the next bytes are not released. */
  private CompletableFuture<Boolean> copyPiece(Prefix goal) {
    ChunkInfo extent = extentAt(length);
    if (extent == null) {
      return listAgain();
    }
    long wanted = reusableFrom < 0 ? endOf(goal) : Math.min(endOf(goal), reusableFrom);
    long end = extent.isOpen() ? wanted : Math.min(wanted, extent.end());
    if (extent.wasAppendedTo(source)) {
      return replayBatches(extent, end);
    } else if (length >= releasedLength) {
      return completedFuture(false);
    }
    return chunks
        .bytes(extent, length, Math.min(end, releasedLength))
        .thenCompose(
            bytes -> {
              ReplayBuilder replay = new ReplayBuilder(length, chunkBytes);
              replay.addBytes(bytes);
              return send(replay).thenApply(sent -> true);
            });
  }

  private CompletableFuture<Boolean> listAgain() {
    Prefix before = new Prefix(length, truncations);
    return list(length)
        .thenCompose(
            listed ->
                extentAt(length) != null || !before.equals(new Prefix(length, truncations))
                    ? completedFuture(true)
                    : Link.retry(
                        "source: "
                            + source
                            + " is shorter than it was; its masters may have been restored"));
  }

  private CompletableFuture<Boolean> replayBatches(ChunkInfo extent, long end) {
    ChunkId chunk = extent.description().chunk();
    Resume from =
        resume != null && resume.chunk().equals(chunk) && resume.offset() <= length
            ? resume
            : new Resume(chunk, 0, extent.start());
    return chunks
        .batches(extent, from.lsn(), (int) Math.min(SourceChunks.PIECE_BYTES, end - from.offset()))
        .thenCompose(
            frame -> {
              FirstBatch first = frame.first();
              if (first == null && frame.batches().isEmpty()) {
                return ++lagPauses > LAG_PAUSES_MAX
                    ? Link.retry("source: " + chunk + " lacks committed bytes")
                    : link.pause(LAG_PAUSE_NANOS).thenCompose(paused -> listAgain());
              }
              lagPauses = 0;
              ReplayBuilder replay = new ReplayBuilder(length, chunkBytes);
              if (first != null) {
                replay.addWriters(first.writers());
              }
              Resume next = new Resume(chunk, Math.max(1, from.lsn()), from.offset());
              long limit = extent.isOpen() ? Long.MAX_VALUE : extent.end();
              boolean blocked = false;
              for (Batch each : frame.batches()) {
                long batchEnd = next.offset() + each.payload().length();
                long allowed =
                    TransactionBatch.matches(each.records())
                        ? Math.min(limit, Math.max(releasedLength, replay.end()))
                        : limit;
                addRecords(each, next.offset(), allowed, replay);
                if (batchEnd > allowed) {
                  blocked = allowed < limit;
                  break;
                }
                next = new Resume(chunk, next.lsn() + 1, batchEnd);
              }
              Resume reached = next;
              boolean more = !blocked;
              return send(replay)
                  .thenApply(
                      sent -> {
                        resume = reached;
                        Position sealedAt = extent.sealedAt();
                        settledChunk =
                            sealedAt != null && reached.lsn() == sealedAt.lsn()
                                ? chunk.value()
                                : settledChunk;
                        return more;
                      });
            });
  }

  /**
   * Adds the records of a batch that starts at a file offset, without the bytes from {@code limit}
   * on.
   */
  private static void addRecords(Batch batch, long start, long limit, ReplayBuilder replay) {
    for (IdempotencyRecord each : batch.records()) {
      boolean matters =
          each.kind() == RecordKind.APPEND
              || each.kind() == RecordKind.REFUSED
              || each.kind() == RecordKind.EXPIRE_WRITER;
      if (matters && (each.offset() < limit || (each.offset() == limit && each.length() == 0))) {
        int kept = (int) Math.min(each.length(), limit - each.offset());
        replay.addRecord(each, batch.payload().slice((int) (each.offset() - start), kept));
      }
    }
  }

  private CompletableFuture<Void> send(ReplayBuilder replay) {
    long version = ChunkRequest.Replay.versionAfter(truncations);
    return link.inOrder(
            replay.finish().iterator(),
            batch -> link.atTarget(cluster -> cluster.replay(target, version, batch)))
        .exceptionallyCompose(FileCopy::notAboutTheSource)
        .thenRun(() -> length = replay.end());
  }

  /** Callers take "not found" to mean that the source is gone. */
  private static <T> CompletableFuture<T> notAboutTheSource(Throwable thrown) {
    Failure failure = OperationFailed.failureOf(thrown);
    return failure.kind() == Failure.Kind.NOT_FOUND
        ? Link.retry(failure.message())
        : OperationFailed.future(failure);
  }

  /**
   * Returns the first bytes of a committed range, after {@link #copy} has reached its start. Fails
   * if the source has been cut or trimmed since.
   */
  CompletableFuture<Slice> read(long offset, long end) {
    long before = truncations;
    return (extentAt(offset) != null
            ? Link.done()
            : list(offset).exceptionallyCompose(FileCopy::notAboutTheSource))
        .thenCompose(
            listed -> {
              ChunkInfo extent = extentAt(offset);
              return extent == null || truncations != before || firstOffset > offset
                  ? Link.retry("source: " + source + " was edited while a transaction was copied")
                  : chunks.bytes(
                      extent, offset, extent.isOpen() ? end : Math.min(end, extent.end()));
            });
  }

  /**
   * Returns the step that settles the copy, or nothing if the source has an open tail or further
   * bytes. The copy first gets the writers of records that were cut off or trimmed.
   *
   * @param measured a layout that was read before the last {@link #copy}
   */
  CompletableFuture<Optional<MirrorStep.Settle>> settle(FileLayout measured) {
    if (measured.openTail() != null
        || measured.truncations().count() != truncations
        || measured.sealedLength() != length) {
      return completedFuture(Optional.empty());
    }
    ChunkInfo last = measured.lastChunk();
    long lastId = last == null ? 0 : last.description().chunk().value();
    CompletableFuture<Void> writers =
        last == null || lastId == settledChunk || !last.description().file().equals(source)
            ? Link.done()
            : chunks
                .writers(last)
                .thenCompose(
                    table -> {
                      ReplayBuilder replay = new ReplayBuilder(length, chunkBytes);
                      replay.addWriters(table);
                      return send(replay);
                    });
    return writers
        .thenCompose(sent -> modifiedMillis())
        .thenApply(
            millis ->
                Optional.of(new MirrorStep.Settle(source, lastId, measured.finished(), millis)));
  }

  /** A file in the trash has no status. */
  private CompletableFuture<Long> modifiedMillis() {
    return link.askSource(new MasterRequest.StatFile(source), MasterReply.Status.class)
        .thenApply(reply -> reply.status().modifiedMillis())
        .exceptionallyCompose(
            thrown ->
                OperationFailed.failureOf(thrown).kind() == Failure.Kind.NOT_FOUND
                    ? completedFuture(-1L)
                    : CompletableFuture.failedFuture(thrown));
  }

  private @Nullable ChunkInfo extentAt(long offset) {
    while (!extents.isEmpty()
        && !extents.getFirst().isOpen()
        && extents.getFirst().end() <= offset) {
      extents.removeFirst();
    }
    ChunkInfo first = extents.peekFirst();
    return first != null && first.start() <= offset ? first : null;
  }

  /** Lists the source's extents from an offset on, and cuts or trims the copy if the source was. */
  private CompletableFuture<Void> list(long offset) {
    return link.askSource(
            new MasterRequest.ListChunks(source, offset, EXTENTS_PER_LIST, true),
            MasterReply.Chunks.class)
        .thenCompose(
            page -> {
              layout = page.layoutOrPlain();
              extents.clear();
              extents.addAll(page.chunks());
              releasedLength = endOf(new Prefix(releasedLength, truncations));
              released.forEach(each -> releasedLength = Math.max(releasedLength, endOf(each)));
              released.clear();
              return followEdits(layout.truncations());
            });
  }

  private CompletableFuture<Void> followEdits(Truncations cuts) {
    List<MirrorStep> edits = new ArrayList<>();
    if (cuts.count() > truncations) {
      long unchanged = Math.max(firstOffset, cuts.unchangedSince(truncations));
      edits.add(new MirrorStep.Cut(source, cuts.count(), unchanged));
      truncations = cuts.count();
      length = Math.min(length, unchanged);
    }
    Revisions inherited = layout.revisions().forCopyOf(source);
    if (link.inherits() && (!edits.isEmpty() || !inherited.equals(revisions))) {
      revisions = inherited;
      edits.add(
          new MirrorStep.Inherit(
              source,
              cuts.cuts().stream()
                  .map(each -> new MirrorStep.Inherit.Truncation(each.number(), each.length()))
                  .toList(),
              inherited));
    }
    if (layout.firstOffset() > firstOffset) {
      firstOffset = layout.firstOffset();
      edits.add(
          new MirrorStep.Trim(
              source, firstOffset, Math.max(0, firstOffset - Math.max(length, expectedFrom))));
      length = Math.max(length, firstOffset);
    }
    return apply(edits);
  }
}
