package io.oncefs.client.session;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.client.session.write.PartPusher;
import io.oncefs.common.Checks;
import io.oncefs.common.ClusterId;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one transaction with its begin. One step runs at a time, on any thread.
 *
 * <pre>
 * from         event                                 to
 * IDENTIFYING  the cluster is known, or not needed   PUSHING
 * PUSHING      the large parts are pushed            COMMITTING
 * PUSHING      no round can take the parts           BEGINNING
 * COMMITTING   the request is too large              BEGINNING
 * PUSHING or   the cluster does not answer           RESOLVING
 * COMMITTING
 * any          an unnamed transaction is only open   VERIFYING
 * RESOLVING    a named transaction is only open      ABORTING
 * VERIFYING    it is given up, or still in doubt     ABORTING
 * any other answer or failure                        ENDED
 * </pre>
 *
 * <p>Resolving sends the begin alone, under the same request id. That either finds the commit, or
 * prevents it. The abort then records the sequence, so that it never passes for a duplicate.
 *
 * <p>The masters' addresses can move to a mirror between two attempts. The mirror knows the
 * sequences of names, but no request ids. So an unnamed transaction may commit only on the cluster
 * that it names, and only that cluster's answer ends a doubt.
 */
final class OneRequestCommit {
  private enum State {
    IDENTIFYING,
    PUSHING,
    COMMITTING,
    BEGINNING,
    RESOLVING,
    VERIFYING,
    ABORTING,
    ENDED
  }

  private final ClusterSession session;
  private final PartPusher pusher;
  private final AtomicReference<@Nullable ClusterId> lastCluster;
  private final MasterRequest.Change begin;
  private final BeginAndCommit.@Nullable Follows follows;
  private final CompletableFuture<MasterReply.Transaction> outcome = new CompletableFuture<>();
  private State state = State.IDENTIFYING;

  /** The cluster that may commit an unnamed transaction; null for any other transaction. */
  private @Nullable ClusterId cluster;

  /**
   * Whether a commit was sent that may still take effect. Only an answer to the begin ends that.
   */
  private volatile boolean inDoubt;

  /** Why the transaction is given up. It is null until then. */
  private @Nullable Failure cause;

  OneRequestCommit(
      ClusterSession session,
      PartPusher pusher,
      AtomicReference<@Nullable ClusterId> lastCluster,
      MasterRequest.Change begin,
      BeginAndCommit.@Nullable Follows follows) {
    this.session = session;
    this.pusher = pusher;
    this.lastCluster = lastCluster;
    this.begin = begin;
    this.follows = follows;
  }

  CompletableFuture<MasterReply.Transaction> run(List<Part> parts) {
    boolean unnamed =
        begin instanceof TransactionChange.BeginTransaction plain && plain.name().isEmpty();
    ClusterId known = unnamed ? lastCluster.get() : null;
    if (unnamed && known == null) {
      identify(found -> push(found, parts));
    } else {
      push(known, parts);
    }
    return outcome;
  }

  private void identify(Consumer<ClusterId> onIdentified) {
    await(
        session.ask(new MasterRequest.Identify(), MasterReply.Identity.class),
        identity -> {
          lastCluster.set(identity.cluster());
          onIdentified.accept(identity.cluster());
        });
  }

  private void push(@Nullable ClusterId committing, List<Part> parts) {
    cluster = committing;
    enter(State.PUSHING);
    await(pusher.push(parts), this::onPushed);
  }

  private void onPushed(Optional<List<Part>> parts) {
    if (parts.isEmpty()) {
      sendBegin(State.BEGINNING);
      return;
    }
    enter(State.COMMITTING);
    await(
        session
            .ask(
                new BeginAndCommit(begin, follows, parts.get(), cluster),
                MasterReply.Transaction.class,
                () -> inDoubt = true)
            .whenComplete((answer, thrown) -> pusher.onAnswered(parts.get(), answer)),
        this::onAnswer);
  }

  private void sendBegin(State next) {
    enter(next);
    await(session.ask(begin, MasterReply.Transaction.class), this::onAnswer);
  }

  private void onAnswer(MasterReply.Transaction answer) {
    if (cluster == null || answer.status().state() == TransactionStatus.State.COMMITTED) {
      inDoubt = false;
      conclude(answer);
    } else {
      enter(State.VERIFYING);
      identify(answering -> onVerified(answering, answer));
    }
  }

  private void onVerified(ClusterId answering, MasterReply.Transaction answer) {
    if (answering.equals(cluster)) {
      inDoubt = false;
    } else if (inDoubt) {
      cause =
          Failure.of(
              Failure.Kind.OUTCOME_UNKNOWN,
              "the masters did not answer, and their addresses now belong to another cluster");
    }
    conclude(answer);
  }

  private void conclude(MasterReply.Transaction answer) {
    if (inDoubt || (cause != null && answer.status().state() == TransactionStatus.State.OPEN)) {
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
      if (state == State.COMMITTING && failure.kind() == Failure.Kind.DEADLINE_EXCEEDED) {
        inDoubt = true;
      }
      if (state == State.PUSHING || state == State.COMMITTING) {
        sendBegin(State.RESOLVING);
      } else {
        giveUp();
      }
    } else if (state == State.COMMITTING && failure.kind() == Failure.Kind.LIMIT_EXCEEDED) {
      sendBegin(State.BEGINNING);
    } else if (inDoubt && cluster != null && failure.kind() != Failure.Kind.CLOSED) {
      // The refusal may come from another cluster.
      cause = failure;
      giveUp();
    } else {
      fail(failure);
    }
  }

  private void giveUp() {
    Failure last = Objects.requireNonNull(cause);
    String problem = last.message();
    Failure failure =
        inDoubt
            ? Failure.of(Failure.Kind.OUTCOME_UNKNOWN, problem)
            : Failure.of(
                Failure.Kind.UNAVAILABLE,
                "nothing was committed: "
                    + problem.replaceFirst("^(it may or may not have happened|not done): ", ""));
    fail(failure.because(last.reason()));
  }

  private void fail(Failure failure) {
    enter(State.ENDED);
    outcome.completeExceptionally(new OperationFailed(failure));
  }

  private void enter(State next) {
    Checks.invariant(next.compareTo(state) > 0, "a commit goes from %s back to %s", state, next);
    Checks.invariant(
        !inDoubt || next.compareTo(State.COMMITTING) > 0,
        "%s repeats a commit that is in doubt",
        next);
    state = next;
  }

  private <T> void await(CompletableFuture<T> step, Consumer<T> onValue) {
    var unused =
        Steps.then(step, onValue, this::onFailure)
            .whenComplete((done, defect) -> {
              if (defect != null) {
                outcome.completeExceptionally(defect);
              }
            });
  }
}
