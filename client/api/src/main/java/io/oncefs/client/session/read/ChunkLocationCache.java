package io.oncefs.client.session.read;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.FileId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.FileLayout.Truncations;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.ListChunks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the chunks of one file for reading.
 *
 * <p>A sealed chunk never changes, although its replicas may move and restored masters may not know
 * it. For the open chunk, the cache keeps how much is known to be committed in that very chunk. The
 * file's length alone does not show that: the chunk may have been sealed below it, and a replica
 * that has not heard of the seal still holds aborted bytes.
 *
 * <p>A truncation gives offsets a new meaning, so the cache is emptied when it hears of one. Each
 * reader remembers the number of truncations that its lengths refer to, and checks its reads with
 * {@link #refusal}.
 *
 * <p>A deleted file stays readable while it is in the trash; appenders and tailers use {@link
 * ClientContext#lastChunk} instead. The cache changes only on the event loop, and {@link #known} is
 * thread-safe.
 */
public final class ChunkLocationCache {
  /** The number of truncations for a reader that knows no length yet. */
  static final long ANY_TRUNCATIONS = Long.MAX_VALUE;

  private static final int PAGE = 64;
  private static final int CHUNKS_MAX = 4_096;
  private static final long DOUBT_NANOS = 5_000_000_000L;

  /**
   * Masters that are restored leave out 2^32 ids or more, and those before them may have given some
   * of these. So a wider gap between two chunks of a file is that of a restore; or nobody appended
   * to it for billions of chunks, and what was kept is merely asked for again.
   */
  private static final long IDS_APART_MAX = 1L << 31;

  private final ClientContext context;
  private final FileId file;
  private final ConcurrentNavigableMap<Long, Place> byStart = new ConcurrentSkipListMap<>();
  private final Map<ChunkInfo, CompletableFuture<Boolean>> looks = new HashMap<>();
  private long lookedNanos;

  /** The highest id of a chunk of the file that was heard of; 0 before the first. */
  private volatile long newest;

  private volatile Truncations truncations = Truncations.NONE;
  private volatile long firstOffset;

  /** When one of the two last changed. */
  private long changedNanos = Long.MIN_VALUE;

  public ChunkLocationCache(ClientContext context, FileId file) {
    this.context = context;
    this.file = file;
    this.lookedNanos = context.now() - DOUBT_NANOS;
  }

  /**
   * A chunk as it was seen last.
   *
   * @param committed so many of its bytes are, whatever becomes of it; all of a sealed one
   */
  record Place(ChunkInfo chunk, long committed) {
    long start() {
      return chunk.start();
    }
  }

  private static boolean isSame(ChunkInfo one, ChunkInfo other) {
    return one.description().chunk().equals(other.description().chunk())
        && one.start() == other.start();
  }

  FileId file() {
    return file;
  }

  /**
   * The highest id of a chunk of the file that was heard of; 0 before the first. For any thread.
   */
  long newest() {
    return newest;
  }

  /** Whether masters were restored after one chunk of a file was opened and before another was. */
  static boolean isRestoreBetween(long earlier, long later) {
    return earlier > 0 && later - earlier > IDS_APART_MAX;
  }

  static Failure restoredMeanwhile() {
    return Failure.of(Failure.Kind.STALE, "the masters were restored during the operation");
  }

  /** Returns the file's truncations, as far as they are known. Thread-safe. */
  Truncations truncations() {
    return truncations;
  }

  /** Returns the first readable offset, as far as it is known. Thread-safe. */
  long firstOffset() {
    return firstOffset;
  }

  /**
   * Says why a reader must not get the bytes from {@code start} to {@code end}; null if it may.
   * Thread-safe.
   *
   * @param seen the number of truncations that the reader's lengths refer to
   */
  @Nullable Failure refusal(long seen, long start, long end) {
    Failure cut = cutBelow(truncations, seen, end);
    long first = firstOffset;
    return cut != null || start >= first
        ? cut
        : Failure.of(
            Failure.Kind.TRIMMED,
            "offset "
                + start
                + " of "
                + file
                + " was trimmed; the first readable offset is "
                + first,
            first);
  }

  /**
   * Fails a reader whose first {@code end} bytes have changed since it saw that many truncations;
   * null if they have not.
   */
  @Nullable Failure cutBelow(Truncations known, long seen, long end) {
    if (seen != ANY_TRUNCATIONS && known.count() < seen) {
      return Failure.of(
          Failure.Kind.ROLLED_BACK,
          "the masters were restored to a state before a truncation of "
              + file
              + "; open the file again");
    }
    long unchanged = known.unchangedSince(seen);
    return end <= unchanged
        ? null
        : Failure.of(
            Failure.Kind.TRUNCATED,
            file
                + " was truncated to "
                + unchanged
                + " bytes while it was being read; open the file again",
            unchanged);
  }

  /** The chunk in which the byte at this offset is committed, if that is known here. */
  @Nullable Place known(long offset) {
    Map.Entry<Long, Place> entry = byStart.floorEntry(offset);
    return entry != null && offset < entry.getKey() + entry.getValue().committed()
        ? entry.getValue()
        : null;
  }

  /**
   * The chunk in which the byte at this offset is committed; empty if the file has none there.
   *
   * @param provenLength above the offset; a length of the file that was committed before this call
   * @param seen the number of truncations that this length refers to
   */
  CompletableFuture<Optional<Place>> at(
      long offset, long provenLength, long seen, long deadlineNanos) {
    Place found = known(offset);
    return found != null
        ? CompletableFuture.completedFuture(Optional.of(found))
        : fetch(offset, provenLength, seen, deadlineNanos);
  }

  /**
   * Asks for the file's layout and its last extent, as of after this call.
   *
   * @param deletedToo whether a file in the trash is found too
   */
  CompletableFuture<MasterReply.Chunks> end(boolean deletedToo, long deadlineNanos) {
    return list(new ListChunks(file, Long.MAX_VALUE, 1, deletedToo), deadlineNanos);
  }

  /** A replica could not serve: it may have been replaced. Asks now and then; nobody waits. */
  void doubt(ChunkInfo chunk) {
    if (!chunk.isOpen() && context.now() - lookedNanos >= DOUBT_NANOS) {
      CompletableFuture<Boolean> unused = lookAgain(chunk);
    }
  }

  /**
   * Asks where a chunk is now; done when that is known, or was given up. It is kept meanwhile, and
   * if no master answers: its replicas may.
   */
  CompletableFuture<Boolean> lookAgain(ChunkInfo chunk) {
    CompletableFuture<Boolean> underWay = looks.get(chunk);
    if (underWay != null) {
      return underWay.copy();
    }
    CompletableFuture<Boolean> look = new CompletableFuture<>();
    looks.put(chunk, look);
    long asked = context.now();
    lookedNanos = asked;
    ListChunks question = new ListChunks(file, chunk.start(), PAGE, true);
    context.when(
        context.masters().askAside(question, MasterReply.Chunks.class, context.deadline()),
        answer -> {
          hear(answer.layoutOrPlain(), asked);
          boolean stays = answer.chunks().stream().anyMatch(each -> isSame(chunk, each));
          looked(
              chunk,
              stays,
              () -> learn(answer.chunks(), answer.layoutOrPlain().truncations().count(), 0));
        },
        failure -> looked(chunk, failure.kind() == Failure.Kind.UNAVAILABLE, () -> {}));
    return look.copy();
  }

  private void looked(ChunkInfo chunk, boolean stays, Runnable learning) {
    if (!stays) {
      forget(chunk);
    }
    learning.run();
    Objects.requireNonNull(looks.remove(chunk)).complete(true);
  }

  private void forget(ChunkInfo chunk) {
    Place known = byStart.get(chunk.start());
    if (known != null && known.chunk().equals(chunk)) {
      byStart.remove(known.start());
    }
  }

  private CompletableFuture<Optional<Place>> fetch(
      long offset, long provenLength, long seen, long deadlineNanos) {
    long before = newest;
    return list(new ListChunks(file, offset, PAGE, true), deadlineNanos)
        .thenCompose(
            answer -> {
              hear(answer.chunks());
              if (isRestoreBetween(before, newest)) {
                // The length was proven, and this may have been answered, by the masters before.
                return OperationFailed.future(restoredMeanwhile());
              }
              Truncations answered = answer.layoutOrPlain().truncations();
              if (answered.count() == truncations.count()) {
                keepAll(answer.chunks(), Math.min(provenLength, answered.unchangedSince(seen)));
              }
              return CompletableFuture.completedFuture(Optional.ofNullable(known(offset)));
            });
  }

  /** Hears which chunks there are; after a restore none that was kept need be the file's. */
  void hear(List<ChunkInfo> chunks) {
    long highest = highest(chunks);
    if (isRestoreBetween(newest, highest)) {
      byStart.clear();
    }
    newest = Math.max(newest, highest);
  }

  private static long highest(List<ChunkInfo> chunks) {
    return chunks.stream().mapToLong(each -> each.description().chunk().value()).max().orElse(0);
  }

  private CompletableFuture<MasterReply.Chunks> list(ListChunks question, long deadlineNanos) {
    long asked = context.now();
    return context
        .masters()
        .ask(question, MasterReply.Chunks.class, deadlineNanos)
        .thenApply(
            answer -> {
              hear(answer.layoutOrPlain(), asked);
              return answer;
            });
  }

  /**
   * Answers can overtake each other. One that goes back is believed only if it was asked for later,
   * as after a restore.
   */
  private void hear(FileLayout layout, long askedNanos) {
    boolean fresh = askedNanos > changedNanos;
    long newer = layout.truncations().count() - truncations.count();
    if (newer > 0 || (newer < 0 && fresh)) {
      byStart.clear();
      truncations = layout.truncations();
      changedNanos = context.now();
    }
    if (layout.firstOffset() > firstOffset || (layout.firstOffset() < firstOffset && fresh)) {
      firstOffset = layout.firstOffset();
      changedNanos = context.now();
    }
  }

  /**
   * Learns of the file's last chunks. What is told late of the last ones before a restore is not
   * kept: their primaries may still answer.
   *
   * @param seen the number of truncations when the masters named these chunks
   * @param provenLength a length of the file; if one of the chunks is open, this was committed
   *     before the master was asked, or comes from that chunk's primary
   */
  void learn(List<ChunkInfo> chunks, long seen, long provenLength) {
    hear(chunks);
    if (seen == truncations.count() && !isRestoreBetween(highest(chunks), newest)) {
      keepAll(chunks, provenLength);
    }
  }

  private void keepAll(List<ChunkInfo> chunks, long provenLength) {
    long unknown = chunks.stream().filter(each -> !byStart.containsKey(each.start())).count();
    if (byStart.size() + unknown > CHUNKS_MAX) {
      byStart.clear();
    }
    chunks.forEach(each -> keep(each, provenLength - each.start()));
  }

  private void keep(ChunkInfo chunk, long committedIfOpen) {
    Place at = byStart.get(chunk.start());
    Place known = at != null && isSame(at.chunk(), chunk) ? at : null;
    if (chunk.sealedAt() != null) {
      put(new Place(chunk, chunk.end() - chunk.start()));
    } else if (known == null) {
      put(new Place(chunk, committedIfOpen));
    } else if (known.chunk().isOpen()) {
      put(new Place(chunk, Math.max(known.committed(), committedIfOpen)));
    }
  }

  private void put(Place place) {
    if (place.committed() > 0) {
      byStart.put(place.start(), place);
    }
  }
}
