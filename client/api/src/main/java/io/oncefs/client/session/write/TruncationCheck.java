package io.oncefs.client.session.write;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RecordedResult;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a recorded append is still in the file or was cut off. Its offset alone does
 * not tell, because the file may have grown again. It is still there if the chunk that now covers
 * its offset holds its record. If a trim has dropped that part of a file that was also truncated,
 * the order of the append and the truncation may be unknown, and the check fails with {@code
 * RECORD_TRIMMED}.
 *
 * <p>Checks run one at a time, and those that wait share the answers of the masters. Used on the
 * event loop.
 */
final class TruncationCheck {
  private record Check(Appended record, long sinceNanos, CompletableFuture<Appended> result) {}

  private enum Verdict {
    INTACT,
    CUT,
    UNKNOWN,
    /** A request was sent, and its reply is needed first. */
    PENDING
  }

  private record Listing(MasterReply.Chunks answer, long offset, long askedNanos) {}

  /** The records of one chunk from one sequence to another. */
  private record Page(ChunkId chunk, long from, long to, List<RecordedResult> results) {}

  private final ClientContext context;
  private final FileId file;
  private final WriterId writer;
  private final Supplier<WriterEpoch> epoch;
  private final Deque<Check> queue = new ArrayDeque<>();
  private boolean busy;
  private @Nullable Listing listing;
  private @Nullable Page page;

  /** Whether the last request failed. The checks that waited for it have less time left. */
  private boolean retrying;

  TruncationCheck(
      ClientContext context, FileId file, WriterId writer, Supplier<WriterEpoch> epoch) {
    this.context = context;
    this.file = file;
    this.writer = writer;
    this.epoch = epoch;
  }

  /**
   * Returns the record, marked if a truncation before {@code sinceNanos} has cut it. A later one
   * may count too.
   */
  CompletableFuture<Appended> mark(Appended record, long sinceNanos) {
    CompletableFuture<Appended> result = new CompletableFuture<>();
    queue.add(new Check(record, sinceNanos, result));
    next();
    return result;
  }

  private void next() {
    while (!busy && !queue.isEmpty()) {
      Check check = queue.element();
      Appended record = check.record();
      busy = true;
      Verdict verdict = decide(check);
      if (verdict == Verdict.PENDING) {
        return;
      }
      queue.remove();
      if (verdict == Verdict.UNKNOWN) {
        context.fail(check.result(), Failures.recordTrimmed(record.sequence()));
      } else {
        boolean cut = verdict == Verdict.CUT;
        check
            .result()
            .complete(new Appended(record.sequence(), record.offset(), record.length(), true, cut));
      }
      busy = false;
    }
    retrying &= !queue.isEmpty();
  }

  private Verdict decide(Check check) {
    Appended record = check.record();
    long end = record.offset() + record.length();
    Listing known = listing;
    if (known == null || known.askedNanos() < check.sinceNanos()) {
      return list(record.offset());
    }
    FileLayout layout = known.answer().layoutOrPlain();
    // A reinstated file does not know the truncations from before its snapshot.
    if (record.length() == 0
        || (end <= layout.truncations().unchangedSince(0) && !layout.isReinstated())) {
      return Verdict.INTACT;
    }
    // A cut from before the append cannot lie within the record.
    if (layout.truncations().cuts().stream()
        .anyMatch(cut -> record.offset() < cut.length() && cut.length() < end)) {
      return Verdict.CUT;
    }
    ChunkInfo covering =
        known.answer().chunks().stream()
            .filter(each ->
                (each.wasAppendedTo(file) || layout.isInherited(each))
                    && each.start() <= record.offset()
                    && (each.isOpen() || end <= each.end()))
            .findFirst()
            .orElse(null);
    if (covering == null) {
      return known.offset() == record.offset()
          ? withoutChunk(known.answer(), end)
          : list(record.offset());
    }
    Page records = page;
    if (records == null
        || !records.chunk().equals(covering.description().chunk())
        || record.sequence() < records.from()
        || record.sequence() > records.to()) {
      return lookUp(covering, record.sequence());
    }
    boolean present =
        records.results().stream().anyMatch(each -> each.sequence() == record.sequence());
    return present ? Verdict.INTACT : Verdict.CUT;
  }

  /** Decides about a record that ends at {@code end}, and that no chunk of the file covers. */
  private static Verdict withoutChunk(MasterReply.Chunks answer, long end) {
    boolean trimmed =
        end <= answer.layoutOrPlain().firstOffset()
            && answer.chunks().stream().noneMatch(each -> each.start() < end);
    return trimmed ? Verdict.UNKNOWN : Verdict.CUT;
  }

  private long deadline() {
    return retrying ? deadline(queue.element()) : context.deadline();
  }

  private long deadline(Check check) {
    return check.sinceNanos() + context.settings().requestNanos();
  }

  private Verdict list(long offset) {
    long asked = context.now();
    page = null;
    return await(
        context
            .masters()
            .ask(
                new MasterRequest.ListChunks(file, offset, 1, true).afterSalvage(),
                MasterReply.Chunks.class,
                deadline()),
        answer -> listing = new Listing(answer, offset, asked),
        // The file is gone, so nothing is known of its truncations.
        () ->
            listing =
                new Listing(new MasterReply.Chunks(List.of(), true, null, null), offset, asked));
  }

  private Verdict lookUp(ChunkInfo chunk, long sequence) {
    ChunkId id = chunk.description().chunk();
    ChunkRequest.FindRecords question =
        new ChunkRequest.FindRecords(
            id, writer, epoch.get(), sequence, Long.MAX_VALUE, 0, Limits.PAGE_MAX, false);
    return await(
        ChunkRecordLookup.find(context, chunk, question, deadline()),
        answered -> {
          ChunkReply.FoundRecords found = Objects.requireNonNull(answered.reply());
          List<RecordedResult> results = found.results();
          long to =
              found.complete() || results.isEmpty()
                  ? Long.MAX_VALUE
                  : results.get(results.size() - 1).sequence();
          page = new Page(id, sequence, to, results);
        },
        // The chunk was freed meanwhile.
        () -> listing = null);
  }

  private <T> Verdict await(CompletableFuture<T> answer, Consumer<T> learn, Runnable ifNotFound) {
    context.when(
        context.backOnLoop(answer),
        value -> {
          retrying = false;
          learn.accept(value);
          resume();
        },
        failure -> {
          if (failure.kind() == Failure.Kind.NOT_FOUND) {
            ifNotFound.run();
          } else {
            do {
              context.fail(queue.remove().result(), failure);
            } while (!queue.isEmpty() && deadline(queue.element()) <= context.now());
            retrying = !queue.isEmpty();
          }
          resume();
        });
    return Verdict.PENDING;
  }

  private void resume() {
    busy = false;
    next();
  }
}
