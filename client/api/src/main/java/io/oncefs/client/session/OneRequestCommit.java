package io.oncefs.client.session;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.write.PartPusher;
import io.oncefs.common.Checks;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.BeginAndCommit.Part;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one transaction with its begin. One step runs at a time, on any thread.
 *
 * <pre>
 * from        event                               to
 * PUSHING     the large parts are pushed          COMMITTING
 * PUSHING     no round can take the parts         BEGINNING
 * COMMITTING  the request is too large            BEGINNING
 * PUSHING or  the cluster does not answer         RESOLVING
 * COMMITTING
 * RESOLVING   the transaction is only open        ABORTING
 * any other answer or failure                     ENDED
 * </pre>
 *
 * <p>Resolving sends the begin alone, under the same request id. That either finds the commit, or
 * prevents it. The abort then records the sequence, so that it never passes for a duplicate.
 */
final class OneRequestCommit {
  private enum State {
    PUSHING,
    COMMITTING,
    BEGINNING,
    RESOLVING,
    ABORTING,
    ENDED
  }

  private final ClusterSession session;
  private final PartPusher pusher;
  private final MasterRequest.Change begin;
  private final BeginAndCommit.@Nullable Follows follows;
  private final CompletableFuture<MasterReply.Transaction> outcome = new CompletableFuture<>();
  private State state = State.PUSHING;

  /**
   * Whether a commit was sent that may still take effect. Only an answer to the begin ends that.
   */
  private boolean inDoubt;

  /** Why the transaction is given up. It is set from {@code RESOLVING} on. */
  private @Nullable Failure cause;

  OneRequestCommit(
      ClusterSession session,
      PartPusher pusher,
      MasterRequest.Change begin,
      BeginAndCommit.@Nullable Follows follows) {
    this.session = session;
    this.pusher = pusher;
    this.begin = begin;
    this.follows = follows;
  }

  CompletableFuture<MasterReply.Transaction> run(List<Part> parts) {
    await(pusher.push(parts), this::onPushed);
    return outcome;
  }

  private void onPushed(Optional<List<Part>> parts) {
    if (parts.isEmpty()) {
      sendBegin(State.BEGINNING);
      return;
    }
    enter(State.COMMITTING);
    await(
        session
            .ask(new BeginAndCommit(begin, follows, parts.get()), MasterReply.Transaction.class)
            .whenComplete((answer, thrown) -> pusher.onAnswered(parts.get(), answer)),
        this::onAnswer);
  }

  private void sendBegin(State next) {
    enter(next);
    await(session.ask(begin, MasterReply.Transaction.class), this::onAnswer);
  }

  private void onAnswer(MasterReply.Transaction answer) {
    inDoubt = false;
    if (state == State.RESOLVING && answer.status().state() == TransactionStatus.State.OPEN) {
      enter(State.ABORTING);
      await(
          session.change(
              id -> new TransactionChange.AbortTransaction(id, answer.status().id()),
              MasterReply.Transaction.class),
          aborted -> giveUp());
    } else {
      enter(State.ENDED);
      outcome.complete(answer);
    }
  }

  private void onFailure(Failure failure) {
    if (cause != null) {
      giveUp();
    } else if (failure.isTransient()) {
      cause = failure;
      inDoubt = state == State.COMMITTING && failure.kind() == Failure.Kind.DEADLINE_EXCEEDED;
      if (state == State.BEGINNING) {
        giveUp();
      } else {
        sendBegin(State.RESOLVING);
      }
    } else if (state == State.COMMITTING && failure.kind() == Failure.Kind.LIMIT_EXCEEDED) {
      sendBegin(State.BEGINNING);
    } else {
      fail(failure);
    }
  }

  private void giveUp() {
    String problem = Objects.requireNonNull(cause).message();
    fail(
        inDoubt
            ? Failure.of(Failure.Kind.OUTCOME_UNKNOWN, problem)
            : Failure.of(
                Failure.Kind.UNAVAILABLE,
                "nothing was committed: "
                    + problem.replaceFirst("^(it may or may not have happened|not done): ", "")));
  }

  private void fail(Failure failure) {
    enter(State.ENDED);
    outcome.completeExceptionally(new OperationFailed(failure));
  }

  private void enter(State next) {
    Checks.invariant(next.compareTo(state) > 0, "a commit goes from %s back to %s", state, next);
    Checks.invariant(
        !inDoubt || next == State.RESOLVING || next == State.ENDED,
        "%s ignores a commit that is in doubt",
        next);
    state = next;
  }

  private <T> void await(CompletableFuture<T> step, Consumer<T> onValue) {
    var unused =
        step.<Runnable>handle(
                (value, thrown) ->
                    thrown == null
                        ? () -> onValue.accept(value)
                        : () -> onFailure(OperationFailed.failureOf(thrown)))
            .thenAccept(Runnable::run)
            .whenComplete(
                (done, defect) -> {
                  if (defect != null) {
                    outcome.completeExceptionally(defect);
                  }
                });
  }
}
