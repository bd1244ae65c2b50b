package io.oncefs.client.session.write;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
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
 * its offset holds its record.
 *
 * <p>Checks run one at a time, and those that wait share the answers of the masters. Used on the
 * event loop.
 */
final class TruncationCheck {
  private record Check(Appended record, long sinceNanos, CompletableFuture<Appended> result) {}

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
      Boolean cut = decide(check);
      if (cut == null) {
        return;
      }
      queue.remove();
      check
          .result()
          .complete(new Appended(record.sequence(), record.offset(), record.length(), true, cut));
      busy = false;
    }
  }

  /**
   * Returns whether the record was cut, or null after sending the question that is needed first.
   */
  private @Nullable Boolean decide(Check check) {
    Appended record = check.record();
    long end = record.offset() + record.length();
    Listing known = listing;
    if (known == null || known.askedNanos() < check.sinceNanos()) {
      return list(record.offset());
    }
    FileLayout layout = known.answer().layoutOrPlain();
    if (record.length() == 0
        || end <= layout.truncations().unchangedSince(0)
        || end <= layout.firstOffset()) {
      return false;
    }
    ChunkInfo covering =
        known.answer().chunks().stream()
            .filter(
                each ->
                    each.wasAppendedTo(file)
                        && each.start() <= record.offset()
                        && (each.isOpen() || end <= each.end()))
            .findFirst()
            .orElse(null);
    if (covering == null) {
      return known.offset() == record.offset() ? Boolean.TRUE : list(record.offset());
    }
    Page records = page;
    if (records == null
        || !records.chunk().equals(covering.description().chunk())
        || record.sequence() < records.from()
        || record.sequence() > records.to()) {
      return lookUp(covering, record.sequence());
    }
    return records.results().stream().noneMatch(each -> each.sequence() == record.sequence());
  }

  private @Nullable Boolean list(long offset) {
    long asked = context.now();
    page = null;
    return await(
        context
            .masters()
            .ask(
                new MasterRequest.ListChunks(file, offset, 1, true),
                MasterReply.Chunks.class,
                context.deadline()),
        answer -> listing = new Listing(answer, offset, asked),
        // The file is gone, so nothing is known of its truncations.
        () -> listing = new Listing(new MasterReply.Chunks(List.of(), true), offset, asked));
  }

  private @Nullable Boolean lookUp(ChunkInfo chunk, long sequence) {
    ChunkId id = chunk.description().chunk();
    ChunkRequest.FindRecords question =
        new ChunkRequest.FindRecords(
            id, writer, epoch.get(), sequence, Long.MAX_VALUE, 0, Limits.PAGE_MAX);
    return await(
        ChunkRecordLookup.find(context, chunk, question, context.deadline()),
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

  private <T> @Nullable Boolean await(
      CompletableFuture<T> answer, Consumer<T> learn, Runnable ifNotFound) {
    context.when(
        context.backOnLoop(answer),
        value -> {
          learn.accept(value);
          resume();
        },
        failure -> {
          if (failure.kind() == Failure.Kind.NOT_FOUND) {
            ifNotFound.run();
          } else {
            List<Check> failed = List.copyOf(queue);
            queue.clear();
            failed.forEach(each -> context.fail(each.result(), failure));
          }
          resume();
        });
    return null;
  }

  private void resume() {
    busy = false;
    next();
  }
}
