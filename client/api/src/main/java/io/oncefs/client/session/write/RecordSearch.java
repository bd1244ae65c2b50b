package io.oncefs.client.session.write;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.core.RecordIndex;
import io.oncefs.client.core.Tail;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.client.session.context.LastTailSealer;
import io.oncefs.client.session.context.OpenChunkResult;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription.Predecessor;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply.FoundRecords;
import io.oncefs.protocol.ChunkRequest.FindRecords;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.protocol.MasterRequest.ListChunks;
import io.oncefs.protocol.RecordedResult;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the original result of an append of any age, by following the file's chunks back from its
 * end. Searches run one at a time, and share a cache. The deadline applies to each request, not to
 * the whole search, because a file may have any number of chunks. Records of a later incarnation of
 * the writer are ignored, because it may have used the same sequence for another append.
 *
 * <p>Truncation and trimming free chunks, and their records with them. If the record could have
 * been in such a chunk, the search fails with {@code TRUNCATED} or {@code RECORD_TRIMMED}. A
 * transaction or concat frees the empty chunks at the end of its target, which can hold records
 * without bytes. A mirror stores {@linkplain IdempotencyRecord#isPlaceholder placeholders} for the
 * records that it could not copy. In these two cases the search fails with {@code RECORD_TRIMMED}.
 */
final class RecordSearch {

  private static final Failure CUT_OFF =
      Failure.of(Failure.Kind.TRUNCATED, "its chunk was cut off");
  private final ClientContext context;
  private final FileId file;
  private final WriterId writer;
  private final Supplier<WriterEpoch> epoch;
  private final RecordIndex index = new RecordIndex();

  /** The sequences whose records are placeholders. */
  private final Set<Long> placeholders = new HashSet<>();

  /** The visited chunks before the last one. Each costs a few hundred bytes. */
  private final Map<ChunkId, ChunkInfo> sealed = new HashMap<>();

  private final Deque<Search> queue = new ArrayDeque<>();

  /**
   * The failed requests, by chunk, or under the empty key for the end of the file. A search that
   * waited in the queue repeats them only for the rest of its own request timeout.
   */
  private final Map<Optional<ChunkId>, Failure> failedRequests = new HashMap<>();

  private long beginOffset = Long.MAX_VALUE;
  private @Nullable Tail end;
  private @Nullable ChunkInfo last;
  private long lastReadNanos = Long.MIN_VALUE;
  private boolean running;
  private boolean starting;

  /** Why the current search cannot tell that its record is absent; null if it can. */
  private @Nullable Failure gap;

  /** The lowest sequence that the current search has seen at or above its own. */
  private long following;

  /** The newest chunk before that record whose predecessor was freed; null if there is none. */
  private @Nullable ChunkInfo afterFreed;

  private OwnExtents extents = new OwnExtents();

  /**
   * @param epoch supplies the writer's current epoch, which may rise
   */
  RecordSearch(ClientContext context, FileId file, WriterId writer, Supplier<WriterEpoch> epoch) {
    this.context = context;
    this.file = file;
    this.writer = writer;
    this.epoch = epoch;
  }

  private record Search(
      long sequence,
      long sinceNanos,
      long firstChunk,
      CompletableFuture<Optional<RecordedResult>> answer) {}

  /**
   * Returns the recorded result of a sequence, or empty if it is in no chunk that the file had
   * after {@code sinceNanos}. The caller cancels the search by completing the future.
   */
  CompletableFuture<Optional<RecordedResult>> find(long sequence, long sinceNanos) {
    return find(sequence, sinceNanos, 0);
  }

  /** Searches for a record that cannot be in a chunk with an id below {@code firstChunk}. */
  CompletableFuture<Optional<RecordedResult>> find(
      long sequence, long sinceNanos, long firstChunk) {
    CompletableFuture<Optional<RecordedResult>> answer = new CompletableFuture<>();
    queue.add(new Search(sequence, sinceNanos, firstChunk, answer));
    next();
    return answer;
  }

  /**
   * Makes the first search start at this file offset, where the writer has a record. If the
   * sequence is not found from there backwards, the search starts again from the end of the file.
   */
  void beginAt(long offset) {
    beginOffset = offset;
  }

  /**
   * Notes that the writer has stopped, and sent nothing beyond this tail. Searches then start
   * there, whatever happened to the file.
   */
  void endAt(Tail tail) {
    end = tail;
  }

  /**
   * Starts the next search, unless one is running. It loops instead of recursing, because many may
   * finish at once.
   */
  private void next() {
    if (starting) {
      return;
    }
    starting = true;
    while (!running && !queue.isEmpty()) {
      Search search = queue.remove();
      if (search.answer().isDone()) {
        continue;
      }
      RecordedResult cached = index.find(search.sequence());
      running = true;
      beginWalk();
      if (cached != null) {
        complete(search, cached);
      } else if (last != null) {
        visit(search, last);
      } else if (beginOffset < Long.MAX_VALUE && end == null) {
        start(search, deadline -> context.chunkAt(file, beginOffset, deadline), Long.MIN_VALUE);
      } else {
        refresh(search);
      }
    }
    starting = false;
    if (!running) {
      failedRequests.clear();
    }
  }

  private void beginWalk() {
    extents = new OwnExtents();
    sawRecord(RecordIndex.NO_RECORDS);
  }

  /** Notes a record at or after the wanted one, which therefore was in no later chunk. */
  private void sawRecord(long sequence) {
    following = sequence;
    gap = null;
    afterFreed = null;
  }

  /** Sends a request, which takes its deadline as an argument. */
  private <T> void ask(
      Search search,
      Optional<ChunkId> about,
      LongFunction<CompletableFuture<T>> request,
      Consumer<T> then) {
    Failure before = failedRequests.get(about);
    long deadlineNanos =
        before == null
            ? context.deadline()
            : search.sinceNanos() + context.settings().requestNanos();
    if (before != null && deadlineNanos <= context.now()) {
      fail(search, before);
      return;
    }
    context.when(
        request.apply(deadlineNanos),
        answer -> {
          failedRequests.remove(about);
          then.accept(answer);
        },
        failure -> {
          if (about.isPresent() && failure.kind() == Failure.Kind.NOT_FOUND) {
            // The chunk was freed after it was cached.
            sealed.remove(about.get());
            refresh(search);
            return;
          }
          failedRequests.put(about, failure);
          fail(search, failure);
        });
  }

  private void refresh(Search search) {
    start(search, deadline -> lastChunk(search, deadline), context.now());
  }

  /**
   * Searches backwards from the chunk that the request returns.
   *
   * @param readNanos that chunk was the file's last at some instant after this
   */
  private void start(
      Search search, LongFunction<CompletableFuture<Optional<ChunkInfo>>> request, long readNanos) {
    ask(
        search,
        Optional.empty(),
        request,
        found -> {
          beginWalk();
          last = found.orElse(null);
          lastReadNanos = readNanos;
          if (last == null) {
            complete(search, null);
          } else {
            visit(search, last);
          }
        });
  }

  private CompletableFuture<Optional<ChunkInfo>> lastChunk(Search search, long deadlineNanos) {
    if (end == null) {
      return context.lastChunkAfterSalvage(file, deadlineNanos);
    }
    CompletableFuture<Optional<ChunkInfo>> sealedEnd =
        LastTailSealer.of(context, end, deadlineNanos).thenApply(Optional::of);
    // If that chunk is freed, an earlier one that got the record may live on in the target of a
    // concat.
    return search.firstChunk() < end.chunk().value()
        ? sealedEnd
        : sealedEnd.exceptionallyCompose(RecordSearch::emptyIfFreed);
  }

  /** Treats a chunk that the masters do not know as freed, with all its records. */
  private static CompletableFuture<Optional<ChunkInfo>> emptyIfFreed(Throwable thrown) {
    Failure failure = OperationFailed.failureOf(thrown);
    return failure.kind() == Failure.Kind.NOT_FOUND
        ? CompletableFuture.completedFuture(Optional.empty())
        : OperationFailed.future(failure);
  }

  /** Also passes over a chunk of another file. The extents then show whether it is inherited. */
  private static CompletableFuture<Optional<ChunkInfo>> emptyIfForeign(Throwable thrown) {
    return OperationFailed.failureOf(thrown).kind() == Failure.Kind.PERMISSION_DENIED
        ? CompletableFuture.completedFuture(Optional.empty())
        : emptyIfFreed(thrown);
  }

  private void visit(Search search, ChunkInfo chunk) {
    visit(search, chunk, index.lowest(chunk.description().chunk()));
  }

  /**
   * Walks backwards from a chunk as far as the cache allows. That may be thousands of chunks, so it
   * loops instead of recursing.
   *
   * @param lowestInChunk the lowest sequence recorded in the chunk, or null if it is unknown
   */
  private void visit(Search search, ChunkInfo from, @Nullable Long lowestInChunk) {
    if (search.answer().isDone()) {
      finishSearch();
      return;
    }
    ChunkInfo chunk = from;
    Long lowest = lowestInChunk;
    while (lowest != null && lowest > search.sequence()) {
      if (lowest != RecordIndex.NO_RECORDS) {
        sawRecord(lowest);
      }
      Predecessor before = chunk.description().predecessor();
      if (before == null) {
        complete(search, null);
        return;
      }
      ChunkInfo known = sealed.get(before.chunk());
      if (known == null) {
        describe(search, before.chunk(), chunk);
        return;
      }
      chunk = known;
      lowest = index.lowest(before.chunk());
    }
    if (lowest == null) {
      fetchLowest(search, chunk);
    } else {
      searchChunk(search, chunk);
    }
  }

  private void fetchLowest(Search search, ChunkInfo chunk) {
    ask(
        search,
        chunk,
        1,
        0,
        1,
        false,
        answered -> {
          List<RecordedResult> results = found(answered).results();
          long first = results.isEmpty() ? RecordIndex.NO_RECORDS : results.get(0).sequence();
          if (!results.isEmpty() || !answered.chunk().isOpen()) {
            index.putLowest(chunk.description().chunk(), first);
          }
          visit(search, answered.chunk(), first);
        });
  }

  private void searchChunk(Search search, ChunkInfo chunk) {
    ChunkId id = chunk.description().chunk();
    long sequence = search.sequence();
    if (index.covers(id, sequence)) {
      sawRecord(index.ceiling(sequence));
      complete(search, index.find(sequence));
      return;
    }
    ask(
        search,
        chunk,
        sequence,
        index.nextLsn(id, sequence),
        Limits.PAGE_MAX,
        false,
        answered -> {
          FoundRecords found = found(answered);
          if (!found.results().isEmpty()) {
            sawRecord(found.results().get(0).sequence());
          }
          index.putPage(id, sequence, found.results(), found.nextLsn());
          complete(search, index.find(sequence));
        });
  }

  private void describe(Search search, ChunkId chunk, ChunkInfo successor) {
    ask(
        search,
        Optional.of(chunk),
        deadline ->
            context
                .masters()
                .ask(new DescribeChunk(chunk), MasterReply.Chunk.class, deadline)
                .thenApply(described ->
                    Optional.of(described.chunk())
                        .filter(each -> each.description().file().equals(file)))
                .exceptionallyCompose(RecordSearch::emptyIfForeign),
        described -> {
          if (described.isPresent()) {
            cacheChunk(described.get());
            visit(search, described.get());
          } else if (chunk.value() < search.firstChunk()) {
            complete(search, null);
          } else {
            crossGap(search, chunk, successor);
          }
        });
  }

  /**
   * Continues with the last chunk of the file that was appended to before a freed one, and notes
   * whether a chunk with bytes can have been freed in between. The chunks that a reinstated file
   * has inherited are found in this way too, because only its extents give access to them.
   */
  private void crossGap(Search search, ChunkId freed, ChunkInfo successor) {
    long gapEnd = successor.start();
    long offset = extents.unlistedBelow(freed, gapEnd);
    if (offset != OwnExtents.LISTED) {
      ListChunks request = new ListChunks(file, Math.max(0, offset - 1), 1, true);
      ask(
          search,
          Optional.empty(),
          deadline -> context.masters().ask(request, MasterReply.Chunks.class, deadline),
          answer -> {
            extents.add(file, offset, answer);
            crossGap(search, freed, successor);
          });
      return;
    }
    ChunkInfo inherited = extents.inherited(freed);
    if (inherited != null) {
      cacheChunk(inherited);
      visit(search, inherited);
      return;
    } else if (afterFreed == null) {
      afterFreed = successor;
    }
    FileLayout layout = extents.layout();
    ChunkInfo before = extents.before(freed);
    // A concat of the file's own clone can bring a chunk back after a deeper cut.
    boolean neverCut = before != null && extents.isUncut(before);
    if (before != null && mayBeCutWithin(layout, before.end(), gapEnd)) {
      gap = CUT_OFF;
    } else if (!neverCut && layout.firstOffset() > 0) {
      gap = Failures.recordTrimmed(search.sequence());
    } else if (!neverCut && mayBeCutWithin(layout, 0, gapEnd)) {
      gap = CUT_OFF;
    }
    if (before == null) {
      complete(search, null);
    } else {
      visit(search, before);
    }
  }

  /** Returns whether a truncation can have left a length from {@code from} to {@code to}. */
  private static boolean mayBeCutWithin(FileLayout layout, long from, long to) {
    List<FileLayout.Cut> cuts = layout.truncations().cuts();
    // After this many truncations, the first cut also stands for forgotten ones below the second.
    boolean forgotten =
        layout.truncations().count() > FileLayout.Truncations.CUTS_MAX
            && cuts.get(0).length() <= to
            && (cuts.size() == 1 || cuts.get(1).length() > from);
    return forgotten || cuts.stream().anyMatch(cut -> from <= cut.length() && cut.length() <= to);
  }

  /** Caches the latest description of a chunk, because its replicas move. */
  private void cacheChunk(ChunkInfo chunk) {
    ChunkId id = chunk.description().chunk();
    if (last != null && last.description().chunk().equals(id)) {
      last = chunk;
    } else {
      sealed.put(id, chunk);
    }
  }

  private void ask(
      Search search,
      ChunkInfo chunk,
      long fromSequence,
      long fromLsn,
      int max,
      boolean withInherited,
      Consumer<OpenChunkResult<FoundRecords>> then) {
    WriterEpoch latest = epoch.get();
    FindRecords request =
        new FindRecords(
            chunk.description().chunk(),
            writer,
            latest,
            fromSequence,
            Long.MAX_VALUE,
            fromLsn,
            max,
            withInherited);
    ask(
        search,
        Optional.of(request.chunk()),
        deadline -> ChunkRecordLookup.find(context, chunk, request, deadline),
        answered -> {
          cacheChunk(answered.chunk());
          placeholders.addAll(found(answered).placeholders());
          if (latest.equals(epoch.get())) {
            then.accept(answered);
          } else {
            // The reply may omit what was appended since the epoch was raised.
            ask(search, answered.chunk(), fromSequence, fromLsn, max, withInherited, then);
          }
        });
  }

  private static FoundRecords found(OpenChunkResult<FoundRecords> answered) {
    FoundRecords reply = answered.reply();
    if (reply == null) {
      throw new IllegalStateException("records were asked for until there was an answer");
    }
    return reply;
  }

  private void complete(Search search, @Nullable RecordedResult result) {
    if (result == null && lastReadNanos <= search.sinceNanos()) {
      refresh(search);
    } else if (placeholders.contains(result == null ? following : result.sequence())) {
      fail(search, Failures.recordGone(search.sequence()));
    } else if (result == null && gap != null) {
      fail(search, gap);
    } else if (result == null && afterFreed != null) {
      checkEmptyChunks(search, afterFreed);
    } else {
      search.answer().complete(Optional.ofNullable(result));
      finishSearch();
    }
  }

  /**
   * The chunks before the freed ones end below the sequence. If the writer had reached it when
   * their successor was opened, then one of them had a record without bytes.
   */
  private void checkEmptyChunks(Search search, ChunkInfo successor) {
    afterFreed = null;
    ask(
        search,
        successor,
        1,
        0,
        1,
        true,
        answered -> {
          if (found(answered).inherited() >= search.sequence()) {
            gap = Failures.recordGone(search.sequence());
          }
          complete(search, null);
        });
  }

  private void fail(Search search, Failure failure) {
    search.answer().completeExceptionally(new OperationFailed(failure));
    finishSearch();
  }

  private void finishSearch() {
    running = false;
    next();
  }
}
