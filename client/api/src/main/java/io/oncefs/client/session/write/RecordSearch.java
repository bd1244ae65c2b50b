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
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.protocol.MasterRequest.ListChunks;
import io.oncefs.protocol.RecordedResult;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the original result of an append at any age, by following the file's chunks back from its
 * end. One search at a time; the next one profits from what the last one learned. A deadline is one
 * for each question, not for the whole way: a file may have any number of chunks. What a later
 * incarnation of the writer recorded is not found: it may have given the same seq to another
 * append.
 *
 * <p>Truncation and trimming free chunks, and their records with them. If the record could have
 * been in such a chunk, the search fails with {@code TRUNCATED} or {@code RECORD_TRIMMED}. A
 * transaction or concat frees the empty chunks at the end of its target, which hides no bytes.
 */
final class RecordSearch {
  private final ClientContext context;
  private final FileId file;
  private final WriterId writer;
  private final Supplier<WriterEpoch> epoch;
  private final RecordIndex index = new RecordIndex();

  /** The chunks before the last one that were come by: some hundred bytes for each. */
  private final Map<ChunkId, ChunkInfo> sealed = new HashMap<>();

  private final Deque<Wanted> queue = new ArrayDeque<>();

  /**
   * Questions that had no answer, by the chunk they were about, none for the end of the file. A
   * search that waited in the queue repeats them only for the rest of its own request timeout.
   */
  private final Map<Optional<ChunkId>, Failure> unanswered = new HashMap<>();

  private long beginOffset = Long.MAX_VALUE;
  private @Nullable Tail end;
  private @Nullable ChunkInfo last;
  private long lastReadNanos = Long.MIN_VALUE;
  private boolean walking;
  private boolean starting;

  /** Why the current search cannot tell that its record is absent; null if it can. */
  private @Nullable Failure gap;

  /**
   * @param epoch the writer's own, which it may raise
   */
  RecordSearch(ClientContext context, FileId file, WriterId writer, Supplier<WriterEpoch> epoch) {
    this.context = context;
    this.file = file;
    this.writer = writer;
    this.epoch = epoch;
  }

  private record Wanted(
      long sequence,
      long sinceNanos,
      long firstChunk,
      CompletableFuture<Optional<RecordedResult>> answer) {}

  /**
   * The recorded result of a seq, or empty if it is in no chunk of the file as it was after {@code
   * sinceNanos}. Whoever no longer wants it completes the future, and the search ends.
   */
  CompletableFuture<Optional<RecordedResult>> find(long sequence, long sinceNanos) {
    return find(sequence, sinceNanos, 0);
  }

  /** The same for a record that cannot be in a chunk with an id below {@code firstChunk}. */
  CompletableFuture<Optional<RecordedResult>> find(
      long sequence, long sinceNanos, long firstChunk) {
    CompletableFuture<Optional<RecordedResult>> answer = new CompletableFuture<>();
    queue.add(new Wanted(sequence, sinceNanos, firstChunk, answer));
    next();
    return answer;
  }

  /**
   * The first search begins here, at a record of the writer's, and not at the end of the file. What
   * is not found from there on back is looked for from the end all the same.
   *
   * @param offset in the file
   */
  void beginAt(long offset) {
    beginOffset = offset;
  }

  /**
   * The writer sends nothing behind this tail, and nothing more at all: its records end there,
   * whatever became of the file.
   */
  void endAt(Tail tail) {
    end = tail;
  }

  /** Starts the next search, unless one is under way. Many in a row end at once: no recursion. */
  private void next() {
    if (starting) {
      return;
    }
    starting = true;
    while (!walking && !queue.isEmpty()) {
      Wanted wanted = queue.remove();
      if (wanted.answer().isDone()) {
        continue;
      }
      RecordedResult onPage = index.find(wanted.sequence());
      walking = true;
      gap = null;
      if (onPage != null) {
        done(wanted, onPage);
      } else if (last != null) {
        visit(wanted, last);
      } else if (beginOffset < Long.MAX_VALUE && end == null) {
        start(wanted, deadline -> context.chunkAt(file, beginOffset, deadline), Long.MIN_VALUE);
      } else {
        refresh(wanted);
      }
    }
    starting = false;
    if (!walking) {
      unanswered.clear();
    }
  }

  /** Asks a question, which takes its deadline as an argument. */
  private <T> void ask(
      Wanted wanted,
      Optional<ChunkId> about,
      LongFunction<CompletableFuture<T>> question,
      Consumer<T> then) {
    Failure before = unanswered.get(about);
    long deadlineNanos =
        before == null
            ? context.deadline()
            : wanted.sinceNanos() + context.settings().requestNanos();
    if (before != null && deadlineNanos <= context.now()) {
      fail(wanted, before);
      return;
    }
    context.when(
        question.apply(deadlineNanos),
        answer -> {
          unanswered.remove(about);
          then.accept(answer);
        },
        failure -> {
          if (about.isPresent() && failure.kind() == Failure.Kind.NOT_FOUND) {
            // The chunk was freed after it was learned.
            sealed.remove(about.get());
            refresh(wanted);
            return;
          }
          unanswered.put(about, failure);
          fail(wanted, failure);
        });
  }

  private void refresh(Wanted wanted) {
    start(wanted, deadline -> lastChunk(wanted, deadline), context.now());
  }

  /**
   * Goes back from a chunk.
   *
   * @param readNanos the file ended with it at some instant after this
   */
  private void start(
      Wanted wanted,
      LongFunction<CompletableFuture<Optional<ChunkInfo>>> question,
      long readNanos) {
    ask(
        wanted,
        Optional.empty(),
        question,
        found -> {
          gap = null;
          last = found.orElse(null);
          lastReadNanos = readNanos;
          if (last == null) {
            done(wanted, null);
          } else {
            visit(wanted, last);
          }
        });
  }

  private CompletableFuture<Optional<ChunkInfo>> lastChunk(Wanted wanted, long deadlineNanos) {
    if (end == null) {
      return context.lastChunk(file, deadlineNanos);
    }
    CompletableFuture<Optional<ChunkInfo>> sealedEnd =
        LastTailSealer.of(context, end, deadlineNanos).thenApply(Optional::of);
    // If that chunk is freed, an earlier one that got the record may live on in the target of a
    // concat.
    return wanted.firstChunk() < end.chunk().value()
        ? sealedEnd
        : sealedEnd.exceptionallyCompose(RecordSearch::emptied);
  }

  /** A chunk that the masters do not know was freed, with all its records. */
  private static CompletableFuture<Optional<ChunkInfo>> emptied(Throwable thrown) {
    Failure failure = OperationFailed.failureOf(thrown);
    return failure.kind() == Failure.Kind.NOT_FOUND
        ? CompletableFuture.completedFuture(Optional.empty())
        : OperationFailed.future(failure);
  }

  private void visit(Wanted wanted, ChunkInfo chunk) {
    visit(wanted, chunk, index.lowest(chunk.description().chunk()));
  }

  /**
   * Goes back from a chunk for as long as what is known tells the way. That may be past many
   * thousands of chunks: a loop, and no calls one within the other.
   *
   * @param lowestThere the lowest seq recorded in the chunk; null if that is not known
   */
  private void visit(Wanted wanted, ChunkInfo from, @Nullable Long lowestThere) {
    if (wanted.answer().isDone()) {
      goOn();
      return;
    }
    ChunkInfo chunk = from;
    Long lowest = lowestThere;
    while (lowest != null && lowest > wanted.sequence()) {
      if (lowest != RecordIndex.NOTHING) {
        gap = null;
      }
      Predecessor before = chunk.description().predecessor();
      if (before == null) {
        done(wanted, null);
        return;
      }
      ChunkInfo known = sealed.get(before.chunk());
      if (known == null) {
        describe(wanted, before.chunk(), chunk);
        return;
      }
      chunk = known;
      lowest = index.lowest(before.chunk());
    }
    if (lowest == null) {
      askForLowest(wanted, chunk);
    } else {
      lookInto(wanted, chunk);
    }
  }

  private void askForLowest(Wanted wanted, ChunkInfo chunk) {
    ask(
        wanted,
        chunk,
        1,
        0,
        1,
        answered -> {
          List<RecordedResult> results = found(answered).results();
          long first = results.isEmpty() ? RecordIndex.NOTHING : results.get(0).sequence();
          if (!results.isEmpty() || !answered.chunk().isOpen()) {
            index.learnLowest(chunk.description().chunk(), first);
          }
          visit(wanted, answered.chunk(), first);
        });
  }

  private void lookInto(Wanted wanted, ChunkInfo chunk) {
    ChunkId id = chunk.description().chunk();
    long sequence = wanted.sequence();
    if (gap == null && index.covers(id, sequence)) {
      done(wanted, index.find(sequence));
      return;
    }
    ask(
        wanted,
        chunk,
        sequence,
        index.nextLsn(id, sequence),
        Limits.PAGE_MAX,
        answered -> {
          FoundRecords found = found(answered);
          gap = found.results().isEmpty() ? gap : null;
          index.learnPage(id, sequence, found.results(), found.nextLsn());
          done(wanted, index.find(sequence));
        });
  }

  private void describe(Wanted wanted, ChunkId chunk, ChunkInfo successor) {
    ask(
        wanted,
        Optional.of(chunk),
        deadline ->
            context
                .masters()
                .ask(new DescribeChunk(chunk), MasterReply.Chunk.class, deadline)
                .thenApply(described -> Optional.of(described.chunk()))
                .exceptionallyCompose(RecordSearch::emptied),
        described -> {
          if (described.isPresent()) {
            learn(described.get());
            visit(wanted, described.get());
          } else if (chunk.value() < wanted.firstChunk()) {
            done(wanted, null);
          } else {
            crossGap(wanted, chunk, successor.start(), successor.start());
          }
        });
  }

  /**
   * Continues with the last chunk of the file that was appended to before a freed one, and notes
   * whether a chunk with bytes can have been freed in between.
   *
   * @param gapEnd where the successor of the freed chunk starts
   * @param offset the extents from here on have been looked at
   */
  private void crossGap(Wanted wanted, ChunkId freed, long gapEnd, long offset) {
    ListChunks question = new ListChunks(file, Math.max(0, offset - 1), 1, true);
    ask(
        wanted,
        Optional.empty(),
        deadline -> context.masters().ask(question, MasterReply.Chunks.class, deadline),
        answer -> {
          FileLayout layout = answer.layoutOrPlain();
          ChunkInfo before =
              answer.chunks().stream()
                  .filter(each -> each.start() < offset)
                  .findFirst()
                  .orElse(null);
          if (before != null
              && !(before.wasAppendedTo(file)
                  && before.description().chunk().compareTo(freed) < 0)) {
            crossGap(wanted, freed, gapEnd, before.start());
            return;
          }
          if (before == null && layout.firstOffset() > 0) {
            gap = Failures.recordTrimmed(wanted.sequence());
          } else if (mayBeCutWithin(layout, before == null ? 0 : before.end(), gapEnd)) {
            gap = Failure.of(Failure.Kind.TRUNCATED, "its chunk was cut off");
          }
          if (before == null) {
            done(wanted, null);
          } else {
            visit(wanted, before);
          }
        });
  }

  /** Returns whether a truncation can have left a length from {@code from} to {@code to}. */
  private static boolean mayBeCutWithin(FileLayout layout, long from, long to) {
    List<FileLayout.Cut> cuts = layout.truncations().cuts();
    // After so many truncations, the first cut also stands for forgotten ones below the second.
    boolean forgotten =
        layout.truncations().count() > FileLayout.Truncations.CUTS_MAX
            && cuts.get(0).length() <= to
            && (cuts.size() == 1 || cuts.get(1).length() > from);
    return forgotten || cuts.stream().anyMatch(cut -> from <= cut.length() && cut.length() <= to);
  }

  /** Keeps what is the newest known of a chunk: its replicas move. */
  private void learn(ChunkInfo chunk) {
    ChunkId id = chunk.description().chunk();
    if (last != null && last.description().chunk().equals(id)) {
      last = chunk;
    } else {
      sealed.put(id, chunk);
    }
  }

  private void ask(
      Wanted wanted,
      ChunkInfo chunk,
      long fromSequence,
      long fromLsn,
      int max,
      Consumer<OpenChunkResult<FoundRecords>> then) {
    WriterEpoch latest = epoch.get();
    FindRecords question =
        new FindRecords(
            chunk.description().chunk(),
            writer,
            latest,
            fromSequence,
            Long.MAX_VALUE,
            fromLsn,
            max);
    ask(
        wanted,
        Optional.of(question.chunk()),
        deadline -> ChunkRecordLookup.find(context, chunk, question, deadline),
        answered -> {
          learn(answered.chunk());
          if (latest.equals(epoch.get())) {
            then.accept(answered);
          } else {
            // It may leave out what was appended since the epoch was raised.
            ask(wanted, answered.chunk(), fromSequence, fromLsn, max, then);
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

  private void done(Wanted wanted, @Nullable RecordedResult result) {
    if (result == null && lastReadNanos <= wanted.sinceNanos()) {
      refresh(wanted);
      return;
    }
    if (result == null && gap != null) {
      fail(wanted, gap);
      return;
    }
    wanted.answer().complete(Optional.ofNullable(result));
    goOn();
  }

  private void fail(Wanted wanted, Failure failure) {
    wanted.answer().completeExceptionally(new OperationFailed(failure));
    goOn();
  }

  private void goOn() {
    walking = false;
    next();
  }
}
