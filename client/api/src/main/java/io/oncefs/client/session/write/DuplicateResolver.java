package io.oncefs.client.session.write;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.RecordedResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the original outcome of a repeated append, however old it is, and whichever incarnation of
 * the writer made it.
 */
final class DuplicateResolver {
  private final ClientContext context;
  private final RecordSearch search;
  private final TruncationCheck truncations;
  private final SuccessorCheck successors;
  private final WriterId writer;
  private final LongSupplier lastRecorded;
  private final Map<Long, RecordedResult> recorded = new HashMap<>();

  /**
   * @param recorded the results in the writer's row when it was opened
   */
  DuplicateResolver(
      ClientContext context,
      RecordSearch search,
      TruncationCheck truncations,
      SuccessorCheck successors,
      WriterId writer,
      LongSupplier lastRecorded,
      List<RecordedResult> recorded) {
    this.context = context;
    this.search = search;
    this.truncations = truncations;
    this.successors = successors;
    this.writer = writer;
    this.lastRecorded = lastRecorded;
    recorded.forEach(each -> this.recorded.put(each.sequence(), each));
    // Any result that the row no longer has was recorded before these.
    recorded.stream().mapToLong(RecordedResult::offset).min().ifPresent(search::beginAt);
  }

  /**
   * Handles an append at or below the last sequence.
   *
   * @param original the pending append with the same sequence, or null
   * @param ifAbsent the failure if the sequence is not recorded
   */
  void resolve(
      AppendTicket ticket, long sequence, @Nullable AppendTicket original, Failure ifAbsent) {
    RecordedResult known = recorded.get(sequence);
    if (original != null && !original.isSameContentAs(ticket)) {
      context.fail(ticket.outcome(), Failures.sequenceReused(sequence));
    } else if (original != null) {
      context.when(
          original.outcome(),
          done ->
              ticket.outcome().complete(new Appended(sequence, done.offset(), done.length(), true)),
          failure -> context.fail(ticket.outcome(), failure));
    } else if (known != null) {
      answer(ticket, known, ifAbsent);
    } else {
      search(ticket, sequence, 0, ifAbsent);
    }
  }

  /**
   * Searches for an append that this session sent. It is near the end of the file or absent, so the
   * whole search gets only one request timeout.
   */
  void searchSent(AppendTicket ticket, long sequence, long firstChunk, Failure ifAbsent) {
    search(ticket, sequence, firstChunk, ifAbsent);
    context
        .loop()
        .after(
            context.settings().requestNanos(),
            () ->
                context.fail(
                    ticket.outcome(),
                    unknown(
                            sequence,
                            "it was not found "
                                + context.within(context.settings().requestNanos())
                                + (isFence(ifAbsent) ? "" : "; " + ifAbsent.message()),
                            ifAbsent)
                        .because(Reason.Plain.REQUEST_TIMEOUT)));
  }

  /**
   * Searches for the sequence, and fails the append with {@code ifAbsent} if it was never recorded.
   */
  private void search(AppendTicket ticket, long sequence, long firstChunk, Failure ifAbsent) {
    CompletableFuture<Optional<RecordedResult>> answer =
        search.find(sequence, context.now(), firstChunk);
    context.when(
        answer,
        found ->
            found.ifPresentOrElse(
                result -> answer(ticket, result, ifAbsent),
                () -> context.fail(ticket.outcome(), ifAbsent)),
        failure -> searchFailed(ticket, sequence, firstChunk, failure, ifAbsent));
    // Cancels the search when the appender is closed, so that it does not walk the whole file.
    context.when(
        ticket.outcome(),
        appended -> answer.complete(Optional.empty()),
        failure -> answer.complete(Optional.empty()));
  }

  /**
   * A record whose chunk was freed can only be distinguished from one that never arrived if the
   * writer is past it, or if a later incarnation of the writer rules it out.
   */
  private void searchFailed(
      AppendTicket ticket, long sequence, long firstChunk, Failure failure, Failure ifAbsent) {
    boolean past = sequence <= lastRecorded.getAsLong();
    if (past && failure.kind() == Failure.Kind.TRUNCATED) {
      ticket
          .outcome()
          .complete(
              new Appended(sequence, Appended.UNKNOWN_OFFSET, ticket.bytes().length(), true, true));
    } else if (past && failure.kind() == Failure.Kind.RECORD_TRIMMED) {
      context.fail(ticket.outcome(), failure);
    } else {
      String problem =
          failure.kind() == Failure.Kind.RECORD_TRIMMED
              ? "its chunk was trimmed"
              : failure.message();
      Failure unknown = unknown(sequence, problem, ifAbsent);
      boolean freed =
          failure.kind() == Failure.Kind.TRUNCATED || failure.kind() == Failure.Kind.RECORD_TRIMMED;
      if (freed
          && (isFence(ifAbsent) || ifAbsent.isRefusalToGrow() || ifAbsent.isRefusedByMirror())) {
        context.when(
            successors.ruleOut(sequence, firstChunk),
            absent -> context.fail(ticket.outcome(), ifAbsent),
            possible -> context.fail(ticket.outcome(), unknown));
      } else {
        context.fail(ticket.outcome(), unknown);
      }
    }
  }

  private Failure unknown(long sequence, String problem, Failure ifAbsent) {
    return isFence(ifAbsent)
        ? Failures.unknownBeforeFence(writer, sequence, problem, ifAbsent)
        : Failures.outcomeUnknown(writer, sequence, problem);
  }

  private static boolean isFence(Failure failure) {
    return failure.kind() == Failure.Kind.WRITER_FENCED;
  }

  private void answer(AppendTicket ticket, RecordedResult result, Failure ifAbsent) {
    boolean refused = result.kind() == RecordKind.REFUSED;
    boolean sameLength = refused || result.length() == ticket.bytes().length();
    if (result.crc32c() != ticket.crc32c() || !sameLength) {
      context.fail(ticket.outcome(), Failures.sequenceReused(result.sequence()));
    } else if (refused) {
      context.fail(ticket.outcome(), Failures.precondition(result.offset()));
    } else {
      Appended found = new Appended(result.sequence(), result.offset(), result.length(), true);
      boolean repeat = result.sequence() <= lastRecorded.getAsLong();
      context.when(
          truncations.mark(found, ticket.startNanos()),
          ticket.outcome()::complete,
          failure -> {
            if (!repeat) {
              // This is the first acknowledgement, which promises nothing about truncations.
              ticket.outcome().complete(found);
            } else if (failure.kind() == Failure.Kind.RECORD_TRIMMED) {
              context.fail(ticket.outcome(), failure);
            } else {
              context.fail(
                  ticket.outcome(), unknown(result.sequence(), failure.message(), ifAbsent));
            }
          });
    }
  }
}
