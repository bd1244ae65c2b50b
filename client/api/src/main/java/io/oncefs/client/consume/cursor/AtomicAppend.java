package io.oncefs.client.consume.cursor;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.OpenTransaction;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionChange.NewPart;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Runs one named transaction whose bytes are all in memory, from its begin to its decision. */
final class AtomicAppend {
  private static final long TIMEOUT_MILLIS = 600_000;
  private static final int STAGED_RECORD_BYTES = 1 << 20;

  /** The bytes for one file. They are not empty. */
  record Part(FileId target, Slice bytes) {}

  private final ClusterSession session;
  private final WriterSettings writerSettings;

  AtomicAppend(ClusterSession session, WriterSettings writerSettings) {
    this.session = session;
    this.writerSettings = writerSettings;
  }

  /**
   * Commits the parts under a name and a sequence. After {@code OUTCOME_UNKNOWN} they may have been
   * appended, and after any other failure they were not.
   *
   * <p>Usually the masters check the last commit and commit at once. If they only begin, the
   * condition is checked here. Any later begin under the name fences this transaction, and a
   * restore aborts it. So the name's last commit cannot change between that check and this commit.
   *
   * @param byPath the parts for the first request
   * @param parts is called only if the condition holds, because it may create files
   * @return the committed transaction, or nothing if the sequence was committed before, the
   *     condition does not hold, or another transaction has taken over the name
   */
  CompletableFuture<Optional<TransactionStatus>> commit(
      String name,
      long sequence,
      LastCommit follows,
      List<BeginAndCommit.Part> byPath,
      Supplier<CompletableFuture<Boolean>> condition,
      Supplier<CompletableFuture<List<Part>>> parts) {
    return Steps.unless(
            Set.of(Failure.Kind.PRECONDITION_FAILED),
            session
                .smallTransactions()
                .beginAndCommit(
                    id ->
                        new TransactionChange.BeginTransaction(id, name, sequence, TIMEOUT_MILLIS),
                    new BeginAndCommit.Follows(follows.transaction(), follows.sequence()),
                    byPath))
        .exceptionallyCompose(thrown -> {
          Failure failure = OperationFailed.failureOf(thrown);
          return failure.kind() == Failure.Kind.OUTCOME_UNKNOWN
              ? outcomeUnknown(failure)
              : OperationFailed.future(failure);
        })
        .thenCompose(begun -> {
          Optional<TransactionStatus> own =
              begun.filter(MasterReply.Transaction::changed).map(MasterReply.Transaction::status);
          return own.isPresent() && own.get().state() == State.OPEN
              ? commitIf(
                  new OpenTransaction(new Direct(), own.get().id(), writerSettings),
                  condition.get(),
                  parts)
              : completedFuture(own);
        });
  }

  /** Runs each step on the consumer's own session. */
  private final class Direct implements OpenTransaction.Calls {
    @Override
    public <T> CompletableFuture<T> call(Function<ClusterSession, CompletableFuture<T>> step) {
      return step.apply(session);
    }
  }

  private static CompletableFuture<Optional<TransactionStatus>> commitIf(
      OpenTransaction transaction,
      CompletableFuture<Boolean> condition,
      Supplier<CompletableFuture<List<Part>>> parts) {
    return condition
        .thenCompose(holds ->
            holds
                ? parts.get().thenCompose(resolved -> decide(transaction, resolved))
                : transaction.abort())
        .exceptionallyCompose(thrown -> abort(transaction, thrown))
        .thenApply(decided ->
            Optional.of(decided.status()).filter(status -> status.state() == State.COMMITTED));
  }

  private static CompletableFuture<MasterReply.Transaction> decide(
      OpenTransaction transaction, List<Part> parts) {
    return transaction.commit(
        parts.stream()
            .map(each -> new SmallPart(each.target(), each.bytes(), each.bytes().crc32c(), null))
            .toList(),
        parts.stream().map(AtomicAppend::staged).toList());
  }

  /** Each part gets one chunk, with room to spare so that it does not fill up. */
  private static OpenTransaction.Part staged(Part part) {
    Slice bytes = part.bytes();
    List<Slice> records =
        IntStream.iterate(0, at -> at < bytes.length(), at -> at + STAGED_RECORD_BYTES)
            .mapToObj(at -> bytes.slice(at, Math.min(STAGED_RECORD_BYTES, bytes.length() - at)))
            .toList();
    return new OpenTransaction.Part(
        new NewPart(part.target(), Limits.CHUNK_BYTES_MIN + bytes.length()),
        bytes.length(),
        append -> Steps.forEach(records, append));
  }

  /**
   * Decides a transaction after a failed step. The first decision is final, and may be a commit.
   */
  private static CompletableFuture<MasterReply.Transaction> abort(
      OpenTransaction transaction, Throwable cause) {
    Failure failure = OperationFailed.failureOf(cause);
    return transaction
        .abort()
        .exceptionallyCompose(thrown -> outcomeUnknown(failure))
        .thenCompose(reply ->
            reply.status().state() != State.ABORTED || wasUnstaged(reply, failure)
                ? completedFuture(reply)
                : OperationFailed.future(
                    nothingAppended(failure)
                        .because(new Reason.CommitAborted(reply.status().id()))));
  }

  /** Whether a step has failed because a restore or an operator had aborted the transaction. */
  private static boolean wasUnstaged(MasterReply.Transaction aborted, Failure failure) {
    return !aborted.changed() && failure.kind() == Failure.Kind.NOT_FOUND;
  }

  private static <T> CompletableFuture<T> outcomeUnknown(Failure cause) {
    return Steps.fail(
        Failure.Kind.OUTCOME_UNKNOWN,
        "the commit may or may not have happened; the next poll continues at the right position in"
            + " either case: "
            + cause.message());
  }

  private static Failure nothingAppended(Failure failure) {
    return failure.kind() == Failure.Kind.DEADLINE_EXCEEDED
            || failure.kind() == Failure.Kind.OUTCOME_UNKNOWN
            || failure.kind() == Failure.Kind.APPENDER_STOPPED
        ? Failure.of(Failure.Kind.UNAVAILABLE, "nothing was committed: " + failure.message())
        : failure;
  }
}
