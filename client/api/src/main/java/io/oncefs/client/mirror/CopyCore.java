package io.oncefs.client.mirror;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.client.core.Failure;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FileLayout.Truncations;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.TransactionBatch;
import io.oncefs.protocol.WriterTable;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.mirror.MirrorCopy;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the copy of one file is extended. {@link FileCopy} carries out its effects, one at a
 * time.
 *
 * <p>Appends are replayed as soon as they are committed, even ahead of the feed. Bytes that came
 * from a transaction or from another file wait until they are <i>released</i>, because they may
 * belong to a commit whose event the mirror has yet to read.
 *
 * <pre>
 * State       Event                                           Next state
 * Idle        a caller starts to copy, read or settle         ready
 * Listing     the source's extents arrive                     Editing
 * Editing     the target has followed truncations and trims   ready
 * Reusing     the target has taken the old tree's bytes       Waiting
 * Fetching*   the bytes or the writers arrive                 Replaying, or Idle after a read
 *             the replica does not have them yet              Waiting
 * Replaying   the target has stored them                      ready
 * Waiting     the pause ends                                  ready
 * Settling    the modification time arrives                   Idle
 * any         a step fails                                    Idle
 * </pre>
 *
 * <p>A copy that is ready chooses the next state from its {@link Task}, in {@link #proceed}. It
 * keeps these invariants:
 *
 * <ul>
 *   <li>Only one of {@link #copy}, {@link #read} and {@link #settle} runs at a time, and no
 *       transaction extends the copy meanwhile.
 *   <li>The copy gets shorter only when it follows a truncation, and never ends before its first
 *       offset.
 *   <li>Bytes from another file are replayed only up to the released length.
 * </ul>
 */
final class CopyCore {
  /** A replica of an open chunk may learn of a commit a little later than the mirror. */
  private static final long LAG_PAUSE_NANOS = 10_000_000L;

  private static final int LAG_PAUSES_MAX = 200;

  /** What remains to be done once the copy is ready again. */
  private sealed interface Task {}

  /** Copies up to the goal, but stops about {@code bytesMax} after the start. */
  private record Copy(Prefix goal, long start, long bytesMax) implements Task {}

  /** Lets the mirror's other work run, and then continues a copy. */
  private record GiveWay(Copy copy) implements Task {}

  /** Lists the extents again, because the known ones lack the next bytes. */
  private record ListAgain(Copy copy) implements Task {}

  /** Continues a copy if the new listing has its next bytes, or has changed its end. */
  private record CheckListing(Copy copy, Prefix before) implements Task {}

  /** Fetches the writers of the source's tail, if the copy lacks them. */
  private record EndCopy() implements Task {}

  private record Done() implements Task {}

  private record Read(long offset, long end, long truncations) implements Task {}

  private record Settle(FileLayout measured) implements Task {}

  private sealed interface State {}

  private record Idle() implements State {}

  private record Listing(Task next) implements State {}

  private record Editing(Task next) implements State {}

  private record Reusing(Copy copy) implements State {}

  private record FetchingBatches(Copy copy, ChunkInfo extent, Resume from) implements State {}

  private record FetchingBytes(Copy copy, long end) implements State {}

  private record FetchingPart() implements State {}

  private record FetchingTailWriters(ChunkId tail) implements State {}

  private record FetchingSealedWriters(Settle next) implements State {}

  /**
   * @param reached where the next batches begin; null if that stays the same
   * @param completesChunk whether the copy then has the whole sealed chunk of {@code reached}
   */
  private record Replaying(long end, @Nullable Resume reached, boolean completesChunk, Task next)
      implements State {}

  private record Waiting(Task next) implements State {}

  private record Settling(FileLayout measured) implements State {}

  /** The next batch to fetch from a chunk, and its file offset. */
  private record Resume(ChunkId chunk, long lsn, long offset) {}

  private final FileId source;
  private final long chunkBytes;
  private final boolean finished;
  private State state = new Idle();

  /** The prefixes that were released since the last listing. */
  private final List<Prefix> released = new ArrayList<>();

  /** The extents from the last listing, which belong to {@link #layout}. */
  private final Deque<ChunkInfo> extents = new ArrayDeque<>();

  private FileLayout layout = FileLayout.endingWith(null);

  /** How many of the source's truncations the copy has followed. */
  private long truncations;

  private long firstOffset;
  private long length;

  /** The end of the released bytes, after {@link #truncations} truncations. */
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

  private boolean cancelled;

  /**
   * @param length the copy's committed length, including an open tail
   */
  CopyCore(MirrorCopy stored, long length) {
    this.source = stored.source();
    this.chunkBytes = stored.file().options().chunkBytes();
    this.truncations = stored.truncations();
    this.firstOffset = stored.file().firstOffset();
    this.settledChunk = stored.settledChunk();
    this.finished = stored.file().access() != FileStatus.Access.WRITABLE;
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

  /** Stops the copying. No further change is sent to the target's masters. */
  void cancel() {
    cancelled = true;
  }

  /** Notes that a transaction has appended to the copy. */
  void committedTo(long end) {
    in(Idle.class);
    growTo(end);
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
        && (firstOffset > 0
            || truncations > 0
            || !revisions.entries().isEmpty()
            || layout.isReinstated())
        && (resume == null || !resume.chunk().equals(tail.description().chunk()));
  }

  /**
   * Copies a committed prefix, but stops at bytes that are not released, and after about {@code
   * bytesMax}. Also follows the source's truncations and trims. Fails as not found if the source is
   * gone.
   */
  CopyEffect copy(Prefix goal, long bytesMax) {
    in(Idle.class);
    return list(length, new Copy(goal, length, bytesMax));
  }

  /**
   * Reads the first bytes of a committed range, after {@link #copy} has reached its start. Fails if
   * the source has been cut or trimmed since.
   */
  CopyEffect read(long offset, long end) {
    in(Idle.class);
    Read read = new Read(offset, end, truncations);
    return extentAt(offset) != null ? proceed(read) : list(offset, read);
  }

  /**
   * Returns whether the source has no open tail and no further bytes.
   *
   * @param measured a layout that was read before the last {@link #copy}
   */
  boolean canSettle(FileLayout measured) {
    return measured.openTail() == null
        && measured.truncations().count() == truncations
        && measured.sealedLength() == length;
  }

  /**
   * Finds the step that settles a copy that {@link #canSettle}. The copy first gets the writers of
   * records that were cut off or trimmed.
   */
  CopyEffect settle(FileLayout measured) {
    in(Idle.class);
    ChunkInfo last = measured.lastChunk();
    if (last == null
        || lastChunkOf(measured) == settledChunk
        || !mayHaveNewWriters(last, measured)) {
      return proceed(new Settle(measured));
    }
    return enter(
        new FetchingSealedWriters(new Settle(measured)), new CopyEffect.FetchWriters(last));
  }

  /**
   * A finished source may have handed its writer table to an empty chunk of another file, and a
   * reinstated one begins with the table of its original. A copy that is finished has that table
   * already, and can take no other.
   */
  private boolean mayHaveNewWriters(ChunkInfo last, FileLayout measured) {
    return last.description().file().equals(source)
        || (!finished && (last.end() == last.start() || measured.isReinstated()));
  }

  private static long lastChunkOf(FileLayout measured) {
    ChunkInfo last = measured.lastChunk();
    return last == null ? 0 : last.description().chunk().value();
  }

  /** Chooses the next state of a copy that is ready. */
  private CopyEffect proceed(Task task) {
    invariant(
        firstOffset <= length,
        "the copy of %s begins at %s, but ends at %s",
        source,
        firstOffset,
        length);
    if (task instanceof Copy copy) {
      return advance(copy);
    } else if (task instanceof GiveWay way) {
      return enter(new Waiting(way.copy()), new CopyEffect.GiveWay());
    } else if (task instanceof ListAgain again) {
      return list(length, new CheckListing(again.copy(), new Prefix(length, truncations)));
    } else if (task instanceof CheckListing check) {
      return extentAt(length) != null || !check.before().equals(new Prefix(length, truncations))
          ? proceed(new GiveWay(check.copy()))
          : retry(
              "source: " + source + " is shorter than it was; its masters may have been restored");
    } else if (task instanceof Read read) {
      return fetchPart(read);
    } else if (task instanceof Settle settle) {
      long sealed = settle.measured().sealedLength();
      invariant(
          length == sealed, "the copy of %s settles at %s of %s bytes", source, length, sealed);
      return enter(new Settling(settle.measured()), new CopyEffect.ReadModified());
    } else if (task instanceof EndCopy && lacksWriters()) {
      ChunkInfo tail = Objects.requireNonNull(layout.openTail());
      return enter(
          new FetchingTailWriters(tail.description().chunk()),
          new CopyEffect.FetchBatches(tail, 0, 1));
    }
    return enter(new Idle(), new CopyEffect.Copied());
  }

  private CopyEffect advance(Copy copy) {
    long goal = endOf(copy.goal());
    if (reusableFrom >= 0 && length >= reusableFrom) {
      // The old tree's bytes are older than every commit in the feed, so they need no release.
      return change(
          new Reusing(copy),
          new CopyEffect.Reuse(new MirrorStep.Reuse(source, layout.sealedLength())));
    } else if (cancelled || length - copy.start() >= copy.bytesMax() || length >= goal) {
      return proceed(new EndCopy());
    }
    ChunkInfo extent = extentAt(length);
    if (extent == null) {
      return proceed(new ListAgain(copy));
    }
    long wanted = reusableFrom < 0 ? goal : Math.min(goal, reusableFrom);
    long end = extent.isOpen() ? wanted : Math.min(wanted, extent.end());
    if (extent.wasAppendedTo(source)) {
      return fetchBatches(copy, extent, end);
    } else if (length >= releasedLength) {
      return proceed(new EndCopy());
    }
    long last = Math.min(end, releasedLength);
    return enter(new FetchingBytes(copy, last), new CopyEffect.FetchBytes(extent, length, last));
  }

  private CopyEffect fetchBatches(Copy copy, ChunkInfo extent, long end) {
    ChunkId chunk = extent.description().chunk();
    Resume from =
        resume != null && resume.chunk().equals(chunk) && resume.offset() <= length
            ? resume
            : new Resume(chunk, 0, extent.start());
    int bytesMax = (int) Math.min(SourceChunks.PIECE_BYTES, end - from.offset());
    return enter(
        new FetchingBatches(copy, extent, from),
        new CopyEffect.FetchBatches(extent, from.lsn(), bytesMax));
  }

  private CopyEffect fetchPart(Read read) {
    ChunkInfo extent = extentAt(read.offset());
    if (extent == null || truncations != read.truncations() || firstOffset > read.offset()) {
      return retry("source: " + source + " was edited while a transaction was copied");
    }
    long end = extent.isOpen() ? read.end() : Math.min(read.end(), extent.end());
    return enter(new FetchingPart(), new CopyEffect.FetchBytes(extent, read.offset(), end));
  }

  private CopyEffect list(long offset, Task next) {
    return enter(new Listing(next), new CopyEffect.ListExtents(offset));
  }

  /** Takes the source's extents, and cuts or trims the copy if the source was. */
  CopyEffect onListed(MasterReply.Chunks page) {
    Task next = in(Listing.class).next();
    layout = page.layoutOrPlain();
    extents.clear();
    extents.addAll(page.chunks());
    releasedLength = endOf(new Prefix(releasedLength, truncations));
    released.forEach(each -> releasedLength = Math.max(releasedLength, endOf(each)));
    released.clear();
    return change(new Editing(next), new CopyEffect.Edit(followEdits()));
  }

  private List<MirrorStep> followEdits() {
    Truncations cuts = layout.truncations();
    List<MirrorStep> edits = new ArrayList<>();
    if (cuts.count() > truncations) {
      long unchanged = Math.max(firstOffset, cuts.unchangedSince(truncations));
      edits.add(new MirrorStep.Cut(source, cuts.count(), unchanged));
      truncations = cuts.count();
      length = Math.min(length, unchanged);
    }
    Revisions inherited = layout.revisions().forCopyOf(source);
    if (!edits.isEmpty() || !inherited.equals(revisions)) {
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
    return edits;
  }

  CopyEffect onReused(MasterReply.Copies reply) {
    Copy copy = in(Reusing.class).copy();
    reusableFrom = -1;
    reply.copies().forEach(each -> length = Math.max(length, each.file().sealedLength()));
    return proceed(new GiveWay(copy));
  }

  CopyEffect onBatches(ChunkReply.Batches frame) {
    FirstBatch first = frame.first();
    if (state instanceof FetchingTailWriters fetching) {
      return first == null
          ? waitForReplica(new Done())
          : replayWriters(first.writers(), new Resume(fetching.tail(), 1, length), new Done());
    }
    FetchingBatches fetching = in(FetchingBatches.class);
    if (first != null || !frame.batches().isEmpty()) {
      lagPauses = 0;
      return replayBatches(fetching, frame);
    }
    return ++lagPauses > LAG_PAUSES_MAX
        ? retry("source: " + fetching.from().chunk() + " lacks committed bytes")
        : waitForReplica(new ListAgain(fetching.copy()));
  }

  private CopyEffect waitForReplica(Task next) {
    return enter(new Waiting(next), new CopyEffect.Pause(LAG_PAUSE_NANOS));
  }

  /** Replays the batches up to the first bytes that are not released. */
  private CopyEffect replayBatches(FetchingBatches fetched, ChunkReply.Batches frame) {
    ReplayBuilder replay = new ReplayBuilder(length, chunkBytes);
    FirstBatch first = frame.first();
    if (first != null) {
      replay.addWriters(first.writers());
    }
    Resume from = fetched.from();
    Resume reached = new Resume(from.chunk(), Math.max(1, from.lsn()), from.offset());
    long limit = fetched.extent().isOpen() ? Long.MAX_VALUE : fetched.extent().end();
    boolean blocked = false;
    for (Batch each : frame.batches()) {
      long batchEnd = reached.offset() + each.payload().length();
      long allowed =
          TransactionBatch.matches(each.records())
              ? Math.min(limit, Math.max(releasedLength, replay.end()))
              : limit;
      addRecords(each, reached.offset(), allowed, replay);
      if (batchEnd > allowed) {
        blocked = allowed < limit;
        break;
      }
      reached = new Resume(from.chunk(), reached.lsn() + 1, batchEnd);
    }
    Position sealedAt = fetched.extent().sealedAt();
    boolean completesChunk = sealedAt != null && reached.lsn() == sealedAt.lsn();
    return send(
        replay, reached, completesChunk, blocked ? new EndCopy() : new GiveWay(fetched.copy()));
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

  CopyEffect onBytes(Slice fetched) {
    if (state instanceof FetchingPart) {
      return enter(new Idle(), new CopyEffect.BytesRead(fetched));
    }
    FetchingBytes fetching = in(FetchingBytes.class);
    Slice bytes =
        length + fetched.length() < fetching.end() ? ReplayBuilder.wholeLines(fetched) : fetched;
    invariant(
        length + bytes.length() <= releasedLength,
        "the copy of %s passes its released length of %s",
        source,
        releasedLength);
    ReplayBuilder replay = new ReplayBuilder(length, chunkBytes);
    replay.addBytes(bytes);
    return send(replay, null, false, new GiveWay(fetching.copy()));
  }

  CopyEffect onWriters(WriterTable table) {
    return replayWriters(table, null, in(FetchingSealedWriters.class).next());
  }

  private CopyEffect replayWriters(WriterTable table, @Nullable Resume reached, Task next) {
    ReplayBuilder replay = new ReplayBuilder(length, chunkBytes);
    replay.addWriters(table);
    return send(replay, reached, false, next);
  }

  private CopyEffect send(
      ReplayBuilder replay, @Nullable Resume reached, boolean completesChunk, Task next) {
    return enter(
        new Replaying(replay.end(), reached, completesChunk, next),
        new CopyEffect.Replay(ChunkRequest.Replay.versionAfter(truncations), replay.finish()));
  }

  CopyEffect onDone() {
    if (state instanceof Editing editing) {
      return proceed(editing.next());
    } else if (state instanceof Waiting waiting) {
      return proceed(waiting.next());
    }
    Replaying replayed = in(Replaying.class);
    growTo(replayed.end());
    if (replayed.reached() != null) {
      resume = replayed.reached();
      if (replayed.completesChunk()) {
        settledChunk = replayed.reached().chunk().value();
      }
    }
    return proceed(replayed.next());
  }

  CopyEffect onModified(long millis) {
    FileLayout measured = in(Settling.class).measured();
    return enter(
        new Idle(),
        new CopyEffect.Settled(
            new MirrorStep.Settle(source, lastChunkOf(measured), measured.finished(), millis)));
  }

  CopyEffect onFailure(Failure failure) {
    if (state instanceof FetchingTailWriters) {
      // A tail that was only just opened cannot be read yet, so it is left to the next poll.
      return waitForReplica(new Done());
    } else if (state instanceof Settling && failure.kind() == Failure.Kind.NOT_FOUND) {
      // A file in the trash has no status.
      return onModified(-1);
    }
    boolean mayBeGone =
        state instanceof Listing listing
            ? !(listing.next() instanceof Read)
            : !(state instanceof Editing || state instanceof Reusing || state instanceof Replaying);
    return enter(
        new Idle(), new CopyEffect.Failed(mayBeGone ? failure : notAboutTheSource(failure)));
  }

  /** Callers take "not found" to mean that the source is gone. */
  static Failure notAboutTheSource(Failure failure) {
    return failure.kind() == Failure.Kind.NOT_FOUND
        ? Failure.of(Failure.Kind.STALE, failure.message())
        : failure;
  }

  /** Enters a state whose effect is a change at the target's masters. */
  private CopyEffect change(State next, CopyEffect effect) {
    return cancelled ? retry("the copy of " + source + " has ended") : enter(next, effect);
  }

  /** Fails so that the mirror starts again from the target's state. */
  private CopyEffect retry(String problem) {
    return enter(new Idle(), new CopyEffect.Failed(Failure.of(Failure.Kind.STALE, problem)));
  }

  private CopyEffect enter(State next, CopyEffect effect) {
    state = next;
    return effect;
  }

  private <S extends State> S in(Class<S> expected) {
    invariant(
        expected.isInstance(state), "the copy of %s is %s instead of %s", source, state, expected);
    return expected.cast(state);
  }

  private void growTo(long end) {
    invariant(end >= length, "the copy of %s shrinks from %s to %s bytes", source, length, end);
    length = end;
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
}
