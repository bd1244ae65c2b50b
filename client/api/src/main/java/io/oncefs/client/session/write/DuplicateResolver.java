package io.oncefs.client.session.write;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.RecordedResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds the original outcome of a repeated append, however old it is, and whichever incarnation of
 * the writer made it.
 */
final class DuplicateResolver {
  private final ClientContext context;
  private final RecordSearch search;
  private final WriterId writer;
  private final Map<Long, RecordedResult> recorded = new HashMap<>();

  /**
   * @param recorded what the writer's row held when it was opened
   */
  DuplicateResolver(
      ClientContext context, RecordSearch search, WriterId writer, List<RecordedResult> recorded) {
    this.context = context;
    this.search = search;
    this.writer = writer;
    recorded.forEach(each -> this.recorded.put(each.sequence(), each));
    // What the row no longer has was recorded before these.
    recorded.stream().mapToLong(RecordedResult::offset).min().ifPresent(search::beginAt);
  }

  /**
   * Sees to an append at or below the last seq.
   *
   * @param original the one under the same seq that has no outcome yet; null if none
   * @param ifAbsent what it means if nothing is on record
   */
  void take(AppendTicket ticket, long sequence, @Nullable AppendTicket original, Failure ifAbsent) {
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
      answer(ticket, known);
    } else {
      search(ticket, sequence, ifAbsent);
    }
  }

  /**
   * Looks up an append of this session, which lies near the end of the file or nowhere: for no
   * longer than any request may take.
   */
  void searchSent(AppendTicket ticket, long sequence, Failure ifAbsent) {
    search(ticket, sequence, ifAbsent);
    context
        .loop()
        .after(
            context.settings().requestNanos(),
            () ->
                context.fail(
                    ticket.outcome(),
                    Failures.outcomeUnknown(
                        writer,
                        sequence,
                        "it was not found "
                            + context.within(context.settings().requestNanos())
                            + "; "
                            + ifAbsent.message())));
  }

  /** Looks the seq up; one that was never recorded failed thus. */
  private void search(AppendTicket ticket, long sequence, Failure ifAbsent) {
    CompletableFuture<Optional<RecordedResult>> answer = search.find(sequence, context.now());
    context.when(
        answer,
        found ->
            found.ifPresentOrElse(
                result -> answer(ticket, result), () -> context.fail(ticket.outcome(), ifAbsent)),
        failure ->
            context.fail(
                ticket.outcome(), Failures.outcomeUnknown(writer, sequence, failure.message())));
    // Whoever closes the appender waits no longer: nobody is to go on through the whole file.
    context.when(
        ticket.outcome(),
        appended -> answer.complete(Optional.empty()),
        failure -> answer.complete(Optional.empty()));
  }

  private void answer(AppendTicket ticket, RecordedResult result) {
    boolean refused = result.kind() == RecordKind.REFUSED;
    boolean sameLength = refused || result.length() == ticket.bytes().length();
    if (result.crc32c() != ticket.crc32c() || !sameLength) {
      context.fail(ticket.outcome(), Failures.sequenceReused(result.sequence()));
    } else if (refused) {
      context.fail(ticket.outcome(), Failures.precondition(result.offset()));
    } else {
      ticket
          .outcome()
          .complete(new Appended(result.sequence(), result.offset(), result.length(), true));
    }
  }
}
