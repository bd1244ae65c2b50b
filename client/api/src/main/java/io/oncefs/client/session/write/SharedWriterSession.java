package io.oncefs.client.session.write;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.AppendOutcome;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.RecordedResult;
import io.oncefs.protocol.WriterRow;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends under a name that several processes use at once. They all use the writer's current epoch,
 * so none fences another. Each append names the sequence that it must follow, and the primary
 * checks that when it admits the record. There are no direct writes, because those need a single
 * sender. Any thread may call the public methods.
 */
public final class SharedWriterSession {
  /** The outcomes of {@link io.oncefs.client.SharedWriter.Outcome}. */
  public enum Kind {
    APPENDED,
    DUPLICATE,
    CONFLICT,
    SUPERSEDED
  }

  /**
   * The result of an append.
   *
   * @param offset where the record begins; -1 unless it is appended or a duplicate
   */
  public record Result(Kind kind, long offset, long lastSequence) {}

  private final ClientContext context;
  private final Supplier<FileTail> tails;
  private final WriterId writer;

  /** The writer's epoch, as far as it is known. Used on the event loop. */
  private @Nullable WriterEpoch epoch;

  /**
   * Creates a session without contacting a server.
   *
   * @param tails returns the file's tail; called on the event loop
   */
  public SharedWriterSession(ClientContext context, Supplier<FileTail> tails, WriterId writer) {
    this.context = context;
    this.tails = tails;
    this.writer = writer;
  }

  /** Returns the highest recorded sequence at some instant after this call, or 0. */
  public CompletableFuture<Long> lastSequence() {
    return context.onLoop(() -> readLastSequence(context.deadline()));
  }

  /** Appends a record if the writer's last sequence is {@code previous}. */
  public CompletableFuture<Result> appendAfter(long previous, long sequence, Slice bytes) {
    AppendRecord record =
        new AppendRecord(sequence, bytes, bytes.crc32c(), AppendRecord.ANY_LENGTH);
    return context.onLoop(() -> new Call(previous, record).run());
  }

  /**
   * Returns the record of a sequence, or nothing if the writer has skipped or not reached it. It
   * fails like a {@link RecordSearch} if the record may have been freed.
   */
  public CompletableFuture<Optional<RecordedResult>> find(long sequence) {
    return context.onLoop(() ->
        readRow(context.deadline())
            .thenCompose(row ->
                row.isEmpty() || row.get().lastSequence() < sequence
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : find(row.get(), sequence)));
  }

  private CompletableFuture<Optional<RecordedResult>> find(WriterRow row, long sequence) {
    Optional<RecordedResult> recent =
        row.results().stream().filter(each -> each.sequence() == sequence).findAny();
    return recent.isPresent()
        ? CompletableFuture.completedFuture(recent)
        : new RecordSearch(context, tails.get().file(), writer, row::epoch)
            .find(sequence, context.now());
  }

  private CompletableFuture<WriterRow> join(long deadlineNanos) {
    return new WriterOpener(context, tails.get(), writer)
        .join(deadlineNanos)
        .thenApply(row -> {
          epoch = row.epoch();
          return row;
        });
  }

  private CompletableFuture<Long> readLastSequence(long deadlineNanos) {
    return sequenceOf(readRow(deadlineNanos));
  }

  private static CompletableFuture<Long> sequenceOf(CompletableFuture<Optional<WriterRow>> row) {
    return row.thenApply(found -> found.map(WriterRow::lastSequence).orElse(0L));
  }

  private CompletableFuture<Optional<WriterRow>> readRow(long deadlineNanos) {
    return join(deadlineNanos)
        .thenApply(Optional::of)
        .exceptionallyCompose(thrown ->
            OperationFailed.failureOf(thrown).isRefusedByMirror()
                ? readMirroredRow()
                : readSealedIfNoTail(thrown));
  }

  private CompletableFuture<Optional<WriterRow>> readSealedRow() {
    return FinishedFileWriters.find(context, tails.get().file(), writer);
  }

  /** The open tail of a copy lists its writers, although it opens none. */
  private CompletableFuture<Optional<WriterRow>> readMirroredRow() {
    return new WriterAdmin(context, tails.get())
        .list(writer, 1)
        .thenApply(
            page -> page.rows().stream().filter(row -> row.writer().equals(writer)).findAny())
        .exceptionallyCompose(this::readSealedIfNoTail);
  }

  private CompletableFuture<Optional<WriterRow>> readSealedIfNoTail(Throwable thrown) {
    return OperationFailed.failureOf(thrown).isRefusalToGrow()
        ? readSealedRow()
        : CompletableFuture.failedFuture(thrown);
  }

  /** One append with its retries. */
  private final class Call {
    private final long previous;
    private final AppendRecord record;
    private final long deadlineNanos = context.deadline();
    private int requests;

    Call(long previous, AppendRecord record) {
      this.previous = previous;
      this.record = record;
    }

    CompletableFuture<Result> run() {
      WriterEpoch known = epoch;
      return (known == null ? joinAndSend() : send(known))
          .exceptionallyCompose(thrown -> answerWithoutTail(OperationFailed.failureOf(thrown)))
          .exceptionallyCompose(thrown -> fail(OperationFailed.failureOf(thrown)));
    }

    private CompletableFuture<Result> joinAndSend() {
      return join(deadlineNanos).thenCompose(row -> send(row.epoch()));
    }

    private CompletableFuture<Result> send(WriterEpoch current) {
      return PrimaryCall.askCachedTail(
              context,
              tails.get(),
              chunk -> {
                requests++;
                return new ChunkRequest.Append(
                    chunk, writer, current, previous, List.of(record), previous);
              },
              ChunkReply.Appended.class,
              deadlineNanos)
          .thenCompose(reply -> onOutcome(reply.outcomes().get(0)))
          .exceptionallyCompose(thrown -> onRefusal(OperationFailed.failureOf(thrown)));
    }

    private CompletableFuture<Result> onOutcome(AppendOutcome outcome) {
      return switch (outcome.kind()) {
        case COMMITTED ->
            CompletableFuture.completedFuture(
                new Result(Kind.APPENDED, outcome.offset(), record.sequence()));
        case DUPLICATE -> withLastSequence(Kind.DUPLICATE, outcome.offset());
        case PRECONDITION_FAILED -> withLastSequence(Kind.CONFLICT, -1);
        // An earlier request of this call may have stored the record.
        case OLDER_THAN_ROW -> withLastSequence(requests > 1 ? Kind.SUPERSEDED : Kind.CONFLICT, -1);
      };
    }

    private CompletableFuture<Result> onRefusal(Failure refusal) {
      return switch (refusal.kind()) {
        case WRITER_FENCED -> joinAndSend();
        case OUT_OF_SEQUENCE ->
            CompletableFuture.completedFuture(new Result(Kind.CONFLICT, -1, refusal.detail()));
        case SEQUENCE_REUSED -> withLastSequence(Kind.CONFLICT, -1);
        default -> OperationFailed.future(refusal);
      };
    }

    private CompletableFuture<Result> withLastSequence(Kind kind, long offset) {
      return readLastSequence(deadlineNanos).thenApply(last -> new Result(kind, offset, last));
    }

    /** A file that is finished, over its quota or in a mirror may have the record already. */
    private CompletableFuture<Result> answerWithoutTail(Failure failure) {
      if (!failure.isRefusalToGrow() && !failure.isRefusedByMirror()) {
        return OperationFailed.future(failure);
      }
      return (failure.isRefusedByMirror()
              ? sequenceOf(readMirroredRow())
                  .exceptionallyCompose(
                      thrown -> onUnreadable(failure, OperationFailed.failureOf(thrown)))
              : sequenceOf(readSealedRow()))
          .thenCompose(last ->
              last < record.sequence()
                  ? OperationFailed.future(failure)
                  : CompletableFuture.completedFuture(
                      new Result(requests > 0 ? Kind.SUPERSEDED : Kind.CONFLICT, -1, last)));
    }

    /** Without the writer's sequence, a refusal holds only for a record that was never sent. */
    private CompletableFuture<Long> onUnreadable(Failure refusal, Failure cause) {
      return OperationFailed.future(
          requests == 0
              ? refusal
              : Failure.of(Failure.Kind.UNAVAILABLE, refusal.message() + "; " + cause.message()));
    }

    private CompletableFuture<Result> fail(Failure failure) {
      // Restored masters may know an older epoch.
      epoch = null;
      return OperationFailed.future(
          failure.isTransient() && requests > 0
              ? new Failure(
                  Failure.Kind.OUTCOME_UNKNOWN,
                  "the record may or may not be in the file: " + failure.message(),
                  record.sequence(),
                  writer,
                  null)
              : failure);
    }
  }
}
