package io.oncefs.client.core;

import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.core.WriterEffect.EndAt;
import io.oncefs.client.core.WriterEffect.Fail;
import io.oncefs.client.core.WriterEffect.Search;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply.Refused;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Ends a writer session, and reports the known outcome of each unsettled record. Each method
 * returns the reason for the end.
 */
final class SessionTerminator<T> {
  private final WriterId writer;
  private final SendWindow<T> window;
  private final List<WriterEffect<T>> effects;

  /** Whether an append has failed because the session ended. */
  private boolean causeReported;

  SessionTerminator(WriterId writer, SendWindow<T> window, List<WriterEffect<T>> effects) {
    this.writer = writer;
    this.window = window;
    this.effects = effects;
  }

  /**
   * Ends the session because no tail is available. If the file was deleted, the sent records may be
   * stored in the trash and return with an undelete, so they are searched for.
   *
   * @param last the last tail that the session used, or null if it had none
   */
  Failure noTail(Failure failure, @Nullable Tail last) {
    if (failure.isRefusalToGrow()) {
      // The masters refuse only when the last tail is sealed, so its records are final.
      return searchAll(failure);
    }
    if (failure.kind() != Kind.NOT_FOUND) {
      return abandoned(failure);
    }
    if (last != null) {
      effects.add(new EndAt<>(last));
    }
    return searchAll(Failures.deleted(failure));
  }

  /** Ends the session without waiting for the pending records. */
  Failure abandoned(Failure failure) {
    return failAll(
        failure, each -> each.wasSent() ? outcomeUnknown(each, failure.message()) : failure);
  }

  /** Ends the session because the first record's deadline has passed. */
  Failure timedOut(PendingRecord<T> first, long deliveryNanos, String lastProblem) {
    String problem =
        "no outcome within the delivery timeout of "
            + Failures.duration(deliveryNanos)
            + "; last problem: "
            + lastProblem;
    Failure failure =
        first.wasSent()
            ? outcomeUnknown(first, problem)
            : Failure.of(Kind.UNAVAILABLE, "not written: " + problem);
    return failAll(
        failure,
        each -> {
          if (each == first) {
            return failure;
          }
          return each.wasSent() ? outcomeUnknown(each, problem) : Failures.notSentAfter(failure);
        });
  }

  /** Ends the session because the current primary has finally refused the first record. */
  Failure refused(PendingRecord<T> first, Refused refused) {
    return switch (refused.code()) {
      case WRITER_FENCED -> searchAll(Failures.fenced(writer, refused.detail()));
      case WRITER_EXPIRED -> searchAll(Failures.expired(writer));
      case OUT_OF_SEQUENCE -> failFirst(first, Failures.outOfSequence(refused.detail()));
      case SEQUENCE_REUSED -> failFirst(first, Failures.sequenceReused(first.sequence()));
      default -> {
        Failure failure = Failures.ofRefusal(refused);
        if (failure.isRefusedByMirror()) {
          // The file's earlier tails are sealed, so their records are final.
          yield mayBeInFile(first, failure) ? searchAll(failure) : failFirst(first, failure);
        }
        yield first.wasSentAgain() ? failInDoubt(first, failure) : failFirst(first, failure);
      }
    };
  }

  /** Searches for each record that was sent, because an earlier copy may have been committed. */
  private Failure searchAll(Failure failure) {
    for (PendingRecord<T> each : window.clear()) {
      if (mayBeInFile(each, failure)) {
        effects.add(new Search<>(each.ticket(), each.sequence(), failure));
      } else {
        fail(each.ticket(), failure);
      }
    }
    return failure;
  }

  private boolean mayBeInFile(PendingRecord<T> record, Failure refusal) {
    return refusal.isRefusedByMirror() ? record.mayBeStored() : record.wasSent();
  }

  /** Fails the first record. The later ones cannot have been accepted without it. */
  private Failure failFirst(PendingRecord<T> first, Failure failure) {
    return failAll(failure, each -> each == first ? failure : Failures.notSentAfter(failure));
  }

  /**
   * Fails the first record as unknown, because an earlier copy may still arrive with its
   * successors.
   */
  private Failure failInDoubt(PendingRecord<T> first, Failure refusal) {
    Failure failure = outcomeUnknown(first, refusal.message());
    return failAll(
        failure,
        each -> {
          if (each == first) {
            return failure;
          }
          return each.wasSentAgain()
              ? outcomeUnknown(each, refusal.message())
              : Failures.notSentAfter(failure);
        });
  }

  private Failure failAll(Failure failure, Function<PendingRecord<T>, Failure> failureOf) {
    for (PendingRecord<T> each : window.clear()) {
      fail(each.ticket(), failureOf.apply(each));
    }
    return failure;
  }

  /**
   * Fails an append that was offered after the end. A session can end without failing an append,
   * when none was pending or the search found them all. The next append then gets the cause itself.
   */
  void offeredAfter(T ticket, Failure cause) {
    fail(ticket, causeReported ? Failures.notSentAfter(cause) : cause);
  }

  void onSearchFailed(Failure failure) {
    // A failed precondition is the append's own outcome and says nothing about the session.
    // An unknown outcome that has the fence as its cause must be followed by the fence itself.
    causeReported |= failure.kind() != Kind.PRECONDITION_FAILED && failure.earlier() == null;
  }

  private void fail(T ticket, Failure failure) {
    causeReported = true;
    effects.add(new Fail<>(ticket, failure));
  }

  private Failure outcomeUnknown(PendingRecord<T> record, String problem) {
    return Failures.outcomeUnknown(writer, record.sequence(), problem);
  }
}
