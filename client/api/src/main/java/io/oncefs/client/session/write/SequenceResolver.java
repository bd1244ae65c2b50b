package io.oncefs.client.session.write;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.core.WriterSession;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.RecordedResult;
import io.oncefs.protocol.WriterRow;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Determines the final outcome of sequence numbers, one at a time, by raising the writer's epoch.
 * The writer's appends wait meanwhile, and continue under the new epoch. They also wait while it is
 * unknown whether the epoch was raised, because the writer could otherwise fence itself.
 */
final class SequenceResolver {
  private static final long AGAIN_NANOS = 100_000_000L;

  private final ClientContext context;
  private final FileTail tails;
  private final RecordSearch search;
  private final TruncationCheck truncations;
  private final WriterSession<AppendTicket> session;
  private final WriterId writer;
  private final Runnable goOn;
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private boolean busy;

  /** May have raised the epoch; null if that is known. */
  private @Nullable WriterOpener inDoubt;

  /**
   * @param goOn lets the session take its next steps
   */
  SequenceResolver(
      ClientContext context,
      FileTail tails,
      RecordSearch search,
      TruncationCheck truncations,
      WriterSession<AppendTicket> session,
      WriterId writer,
      Runnable goOn) {
    this.context = context;
    this.tails = tails;
    this.search = search;
    this.truncations = truncations;
    this.session = session;
    this.writer = writer;
    this.goOn = goOn;
  }

  /** Where the seq is; empty if no attempt so far will ever be anywhere. */
  CompletableFuture<Optional<Appended>> resolve(long sequence) {
    CompletableFuture<Optional<Appended>> verdict = new CompletableFuture<>();
    waiting.add(() -> begin(sequence, verdict));
    next();
    return verdict.thenCompose(
        found ->
            found.isEmpty() || found.get().truncated()
                ? CompletableFuture.completedFuture(found)
                : truncations.mark(found.get(), context.now()).thenApply(Optional::of));
  }

  private void next() {
    if (!busy && !waiting.isEmpty()) {
      waiting.remove().run();
    }
  }

  private void begin(long sequence, CompletableFuture<Optional<Appended>> verdict) {
    if (session.unresolved(sequence) != null) {
      context.fail(
          verdict,
          Failure.of(
              Failure.Kind.INVALID_ARGUMENT,
              "sequence " + sequence + " is still pending in this appender; wait for its result"));
      next();
    } else if (writer.isNamed()) {
      raise(row -> look(row, sequence, verdict), failure -> notRaised(failure, sequence, verdict));
    } else {
      lookWithoutFence(sequence, verdict);
      next();
    }
  }

  private void raise(Consumer<WriterRow> raised, Consumer<Failure> failed) {
    busy = true;
    session.suspend();
    WriterOpener opening = inDoubt == null ? new WriterOpener(context, tails, writer) : inDoubt;
    context.when(
        opening.raise(session.epoch()),
        row -> {
          resume(row.epoch());
          raised.accept(row);
        },
        failure -> {
          if (failure.isTransient()) {
            inDoubt = opening;
            busy = false;
            context.loop().after(AGAIN_NANOS, this::raiseAgain);
            next();
          } else {
            resume(session.epoch());
          }
          failed.accept(failure);
        });
  }

  /** A finished file needs no fence, because nothing can be appended to it any more. */
  private void notRaised(
      Failure failure, long sequence, CompletableFuture<Optional<Appended>> verdict) {
    if (failure.kind() != Failure.Kind.FINISHED) {
      context.fail(verdict, failure);
      return;
    }
    context.when(
        FinishedFileWriters.find(context, tails.file(), writer),
        row ->
            row.ifPresentOrElse(
                found -> look(found, sequence, verdict), () -> verdict.complete(Optional.empty())),
        unread -> context.fail(verdict, unread));
  }

  /** For the appends that wait: nobody may ask for another seq. */
  private void raiseAgain() {
    if (!busy && inDoubt != null && session.stopped() == null) {
      raise(row -> {}, failure -> {});
    }
  }

  private void resume(WriterEpoch epoch) {
    inDoubt = null;
    busy = false;
    session.resume(epoch);
    goOn.run();
    next();
  }

  private void look(WriterRow row, long sequence, CompletableFuture<Optional<Appended>> verdict) {
    Optional<RecordedResult> inRow =
        row.results().stream().filter(each -> each.sequence() == sequence).findAny();
    if (inRow.isPresent()) {
      verdict.complete(inRow.flatMap(SequenceResolver::verdictOf));
    } else if (sequence > row.lastSequence()) {
      verdict.complete(Optional.empty());
    } else {
      context.when(
          search.find(sequence, context.now()),
          found -> verdict.complete(found.flatMap(SequenceResolver::verdictOf)),
          failure -> {
            if (failure.kind() == Failure.Kind.TRUNCATED) {
              verdict.complete(
                  Optional.of(new Appended(sequence, Appended.UNKNOWN_OFFSET, 0, true, true)));
            } else {
              context.fail(verdict, failure);
            }
          });
    }
  }

  private void lookWithoutFence(long sequence, CompletableFuture<Optional<Appended>> verdict) {
    context.when(
        search.find(sequence, context.now()),
        found -> {
          if (found.isPresent()) {
            verdict.complete(found.flatMap(SequenceResolver::verdictOf));
          } else {
            String why = "the record was not found, but an anonymous writer cannot be fenced";
            context.fail(verdict, Failures.outcomeUnknown(writer, sequence, why));
          }
        },
        failure -> {
          boolean freed =
              failure.kind() == Failure.Kind.TRUNCATED
                  || failure.kind() == Failure.Kind.RECORD_TRIMMED;
          context.fail(
              verdict,
              freed
                  ? Failures.outcomeUnknown(
                      writer, sequence, "a chunk that could hold it was freed")
                  : failure);
        });
  }

  /** A refused append never put bytes into the file. */
  private static Optional<Appended> verdictOf(RecordedResult result) {
    return result.kind() == RecordKind.APPEND
        ? Optional.of(new Appended(result.sequence(), result.offset(), result.length(), true))
        : Optional.empty();
  }
}
