package io.oncefs.client.session.master;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.StallReporter;
import io.oncefs.common.Backoff;
import io.oncefs.common.Checks;
import io.oncefs.common.Id128;
import io.oncefs.common.Limits;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.PushedPart;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange.CommitSmallTransaction;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import io.oncefs.runtime.Timer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the leading master. It remembers the leader, follows hints, and tries each
 * master while none is known. A request is repeated unchanged, with the same request id, until it
 * is answered or its deadline passes. Used on the event loop, except for {@link #askFromAnyThread}.
 *
 * <p>A silent master may be dead or slow. So the client goes on to the next one after a fixed time,
 * but from the second attempt on it keeps the request pending, and accepts a late answer.
 */
public final class MasterClient {
  private static final long BACKOFF_FIRST_NANOS = 10_000_000L;

  /** Bounds how late a client notices that an election is over. */
  private static final long BACKOFF_CAP_NANOS = 150_000_000L;

  /** A request stays pending for at most this power of two times the time for one attempt. */
  private static final int DOUBLINGS_MAX = 5;

  private final Host host;
  private final EventLoop loop;
  private final MasterCalls calls;
  private final List<String> masters;
  private final long attemptNanos;
  private final long requestNanos;
  private final StallReporter stalls;
  private final Id128 client;
  private final AtomicLong requests = new AtomicLong();
  private int cursor;

  /** Written only on the event loop. */
  private volatile @Nullable String leader;

  /** Whether the last answer came late, so that even a first attempt should stay pending. */
  private volatile boolean slow;

  private volatile boolean idsExpired;

  /**
   * @param masters the address of each master as host:port, in the order to try
   * @param attemptNanos how long one of them may take
   * @param requestNanos the configured request timeout, for messages
   */
  public MasterClient(
      Host host,
      EventLoop loop,
      MasterCalls calls,
      List<String> masters,
      long attemptNanos,
      long requestNanos,
      StallReporter stalls) {
    Checks.argument(!masters.isEmpty(), "name at least one master");
    this.host = host;
    this.loop = loop;
    this.masters = List.copyOf(masters);
    this.attemptNanos = attemptNanos;
    this.requestNanos = requestNanos;
    this.stalls = stalls;
    this.client = host.entropy().nextId();
    this.cursor = host.entropy().nextInt(masters.size());
    this.calls =
        new TermProbeReads(
            calls,
            new TermProbeSelector(masters, client.hashCode(), host.clock()),
            host.clock(),
            newLeader -> loop.execute(() -> leader = newLeader));
  }

  /**
   * Fails every request that locates, opens or seals chunks, including those in flight.
   * Thread-safe.
   */
  public void expireIds() {
    idsExpired = true;
  }

  /** Returns the id of this client. Thread-safe. */
  public Id128 client() {
    return client;
  }

  /** Returns a new request id for a change. Thread-safe. */
  public RequestId nextRequest() {
    return new RequestId(client, requests.incrementAndGet());
  }

  /**
   * Retries a request until it gets a reply of the expected type or a permanent failure.
   *
   * @param deadlineNanos on the host's clock
   */
  public <R extends MasterReply> CompletableFuture<R> ask(
      MasterRequest request, Class<R> expected, long deadlineNanos) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    new Call<>(request, expected, deadlineNanos, answer, false).attempt();
    return answer;
  }

  /** Like {@link #ask}, but retries are not reported as a stall, because no caller is waiting. */
  public <R extends MasterReply> CompletableFuture<R> askInBackground(
      MasterRequest request, Class<R> expected, long deadlineNanos) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    new Call<>(request, expected, deadlineNanos, answer, false).background().attempt();
    return answer;
  }

  /**
   * Like {@link #ask}, but for any thread. If the leader is known, the request is sent from this
   * thread, and the future completes on the thread that receives the reply. The event loop handles
   * only the other cases.
   */
  public <R extends MasterReply> void askFromAnyThread(
      MasterRequest request, Class<R> expected, long deadlineNanos, CompletableFuture<R> answer) {
    askFromAnyThread(request, expected, deadlineNanos, answer, () -> {});
  }

  /**
   * Also runs {@code onDoubt} before each retry of a change that an earlier attempt may have
   * applied.
   */
  public <R extends MasterReply> void askFromAnyThread(
      MasterRequest request,
      Class<R> expected,
      long deadlineNanos,
      CompletableFuture<R> answer,
      Runnable onDoubt) {
    Call<R> call = new Call<>(request, expected, deadlineNanos, answer, true);
    call.onDoubt = onDoubt;
    String known = leader;
    if (known != null && call.timeouts == 0) {
      call.attempt(known);
    } else {
      loop.execute(call::attempt);
    }
  }

  /** One request, with its retries. */
  private final class Call<R extends MasterReply> {
    private final MasterRequest request;
    private final Class<R> expected;
    private final long beganNanos = host.clock().nanos();
    private final long deadlineNanos;
    private final CompletableFuture<R> answer;
    private final boolean completeOffLoop;
    private @Nullable Backoff backoff;
    private int attempts;
    private int wrongEndpoints;
    private int rejections;
    private int timeouts = slow ? 1 : 0;
    private boolean mayHaveHappened;
    private boolean background;
    private Runnable onDoubt = () -> {};

    /** How many masters in a row were unreachable since one last reported a problem. */
    private int unreachable;

    private String lastProblem = "no master was contacted";

    /** The master that another one has named as the leader, and why it has not answered. */
    private @Nullable String named;

    private final Map<String, String> problems = new TreeMap<>();

    Call(
        MasterRequest request,
        Class<R> expected,
        long deadlineNanos,
        CompletableFuture<R> answer,
        boolean completeOffLoop) {
      this.request = request;
      this.expected = expected;
      this.deadlineNanos = deadlineNanos;
      this.answer = answer;
      this.completeOffLoop = completeOffLoop;
    }

    Call<R> background() {
      background = true;
      return this;
    }

    void attempt() {
      String known = leader;
      attempt(known != null ? known : masters.get(cursor));
    }

    void attempt(String address) {
      if (failIfIdExpired()) {
        return;
      }
      long remaining = deadlineNanos - host.clock().nanos();
      if (remaining <= 0 || answer.isDone()) {
        giveUp();
        return;
      }
      if (isInDoubt()) {
        onDoubt.run();
      }
      attempts++;
      if (timeouts > 0 && remaining > attemptTimeoutNanos()) {
        new PendingAttempt(address).send(remaining);
      } else {
        send(address, remaining);
      }
    }

    private void send(String address, long remaining) {
      CallListener<MasterReply> listener =
          new CallListener<>() {
            @Override
            public void onReply(MasterReply reply) {
              if (completeOffLoop
                  && !idsExpired
                  && address.equals(leader)
                  && expected.isInstance(reply)) {
                answer.complete(expected.cast(reply));
              } else {
                loop.runHereOrExecute(() -> Call.this.onReply(address, reply));
              }
            }

            @Override
            public void onFailure(CallFailure failure, String detail) {
              loop.execute(() -> Call.this.onCallFailed(address, failure, detail));
            }
          };
      calls.call(address, request, Math.min(remaining, attemptTimeoutNanos()), listener);
    }

    /** An attempt that stays pending after the call has gone on without it. */
    private final class PendingAttempt {
      private final String address;
      private @Nullable Timer patience;

      PendingAttempt(String address) {
        this.address = address;
      }

      void send(long remainingNanos) {
        long usualNanos = attemptTimeoutNanos();
        patience =
            loop.after(
                usualNanos,
                () -> {
                  patience = null;
                  onCallFailed(
                      address,
                      CallFailure.TIMEOUT,
                      "no answer " + Failures.within(usualNanos, requestNanos));
                });
        calls.call(
            address,
            request,
            Math.min(remainingNanos, usualNanos << Math.min(timeouts, DOUBLINGS_MAX)),
            CallListener.of(
                reply -> loop.execute(() -> onReply(reply)),
                (failure, detail) -> loop.execute(() -> onFailure(failure, detail))));
      }

      /** Returns whether the call was still waiting for this attempt. */
      private boolean endWait() {
        Timer waiting = patience;
        if (waiting != null) {
          waiting.cancel();
        }
        return waiting != null;
      }

      private void onReply(MasterReply reply) {
        boolean late = !endWait();
        if (answer.isDone()) {
          return;
        }
        slow = late;
        if (!late
            || expected.isInstance(reply)
            || (reply instanceof MasterReply.Failed failed && !mayPass(failed))) {
          Call.this.onReply(address, reply);
        } else if (reply instanceof MasterReply.Failed failed) {
          onProblem(address, failed.message());
        }
      }

      private void onFailure(CallFailure failure, String detail) {
        if (endWait()) {
          onCallFailed(address, failure, detail);
        }
      }
    }

    /**
     * A seal waits for fences, and a large commit for disks. Waiting longer for them is cheaper
     * than asking again.
     */
    private long attemptTimeoutNanos() {
      if (request instanceof MasterRequest.ReadFeed read) {
        return attemptNanos + TimeUnit.MILLISECONDS.toNanos(read.waitMillis());
      }
      return request instanceof MasterRequest.SealChunk
              || pushedBytes() > Limits.SMALL_TRANSACTION_BYTES_MAX
          ? 3 * attemptNanos
          : attemptNanos;
    }

    private long pushedBytes() {
      if (request instanceof BeginAndCommit whole) {
        return whole.parts().stream()
            .map(BeginAndCommit.Part::pushed)
            .filter(Objects::nonNull)
            .mapToLong(PushedPart::length)
            .sum();
      }
      return request instanceof CommitSmallTransaction commit
          ? commit.parts().stream().mapToLong(each -> each.length() - each.bytes().length()).sum()
          : 0;
    }

    private boolean failIfIdExpired() {
      boolean expired =
          idsExpired
              && (request instanceof MasterRequest.ListChunks
                  || request instanceof MasterRequest.DescribeChunk
                  || request instanceof MasterRequest.OpenTail
                  || request instanceof MasterRequest.SealChunk);
      if (expired) {
        answer.completeExceptionally(
            new OperationFailed(
                Failure.of(
                    Failure.Kind.NOT_FOUND,
                    "the file was opened on another cluster than the one that is now at "
                        + String.join(",", masters)
                        + "; open it again")));
      }
      return expired;
    }

    private void onReply(String address, MasterReply reply) {
      if (failIfIdExpired()) {
        return;
      }
      rejections = 0;
      if (reply instanceof MasterReply.NotLeader notLeader) {
        onNotLeader(address, notLeader.leaderAddress());
        return;
      }
      wrongEndpoints = 0;
      // Followers answer queries too, so such a reply must not replace a known leader.
      if (leader == null || !(request instanceof MasterRequest.Query)) {
        leader = address;
      }
      if (expected.isInstance(reply)) {
        answer.complete(expected.cast(reply));
      } else if (reply instanceof MasterReply.Failed failed) {
        onFailed(address, failed);
      } else {
        onProblem(address, address + " sent a response of the wrong type");
        retryLater();
      }
    }

    private void onFailed(String address, MasterReply.Failed failed) {
      if (failed.isUnknownRequest()) {
        String message = "master " + address + " is too old for this operation: upgrade it";
        answer.completeExceptionally(
            new OperationFailed(Failure.of(Failure.Kind.UPGRADE_REQUIRED, message)));
        return;
      }
      if (!mayPass(failed)) {
        answer.completeExceptionally(new OperationFailed(Failures.ofMaster(failed)));
        return;
      }
      mayHaveHappened |= failed.code() == MasterReply.Failed.Code.OUTCOME_UNKNOWN;
      onProblem(address, failed.message());
      if (request instanceof MasterRequest.Query) {
        // It may be a follower that cannot reach the leader.
        skipMaster(address);
      }
      retryLater();
    }

    private static boolean mayPass(MasterReply.Failed failed) {
      return failed.code() == MasterReply.Failed.Code.UNAVAILABLE
          || failed.code() == MasterReply.Failed.Code.OUTCOME_UNKNOWN;
    }

    private void onNotLeader(String address, @Nullable String hint) {
      named = hint;
      problems.remove(address);
      unreachable = 0;
      // The leader's own problem is the cause, and the reference to it is only a consequence.
      report(
          hint != null && problems.containsKey(hint)
              ? problems.get(hint)
              : address
                  + " is not the leader and "
                  + (hint == null ? "knows no leader" : "refers to " + hint));
      if (hint != null && !hint.equals(address)) {
        leader = hint;
        // Pauses now and then, so that two masters that refer to each other cause no busy loop.
        if (attempts % (masters.size() + 1) != 0) {
          attempt();
          return;
        }
      } else {
        skipMaster(address);
      }
      retryLater();
    }

    private void onCallFailed(String address, CallFailure failure, String detail) {
      if (answer.isDone()) {
        return;
      }
      wrongEndpoints = failure == CallFailure.STRANGER ? wrongEndpoints + 1 : 0;
      if (wrongEndpoints >= masters.size()) {
        // No address in the list belongs to a master, and retrying cannot change that.
        answer.completeExceptionally(
            new OperationFailed(Failure.of(Failure.Kind.INVALID_ARGUMENT, detail)));
        return;
      }
      // One master may not know a new token or certificate yet, so all of them are tried.
      boolean rejected = failure == CallFailure.UNAUTHENTICATED;
      if (rejected && ++rejections > masters.size() && !isInDoubt()) {
        answer.completeExceptionally(
            new OperationFailed(
                Failure.of(Failure.Kind.PERMISSION_DENIED, "authentication failed: " + detail)));
        return;
      }
      mayHaveHappened |=
          failure != CallFailure.UNREACHABLE && failure != CallFailure.STRANGER && !rejected;
      timeouts += failure == CallFailure.TIMEOUT ? 1 : 0;
      boolean outOfTime = failure == CallFailure.TIMEOUT && host.clock().nanos() >= deadlineNanos;
      if (!outOfTime || attempts == 1) {
        // A timeout that only the deadline caused must not hide an earlier, more useful problem.
        unreachable(address, failure, detail);
      }
      skipMaster(address);
      if (attempts % masters.size() != 0) {
        attempt();
      } else {
        retryLater();
      }
    }

    /** Reports an unreachable master, unless another one has reported a more useful problem. */
    private void unreachable(String address, CallFailure failure, String detail) {
      unreachable++;
      String problem =
          "master " + address + ": " + failure.describe(detail.replace(address + ": ", ""));
      problems.put(address, problem);
      if (attempts == unreachable || unreachable >= masters.size() || address.equals(named)) {
        report(problem);
      }
    }

    private void onProblem(String address, String problem) {
      unreachable = 0;
      problems.put(address, problem);
      report(problem);
    }

    private void report(String problem) {
      lastProblem = problem;
      if (!background && !answer.isDone()) {
        stalls.onRetry(problem, answer);
      }
    }

    private void skipMaster(String address) {
      if (address.equals(leader)) {
        leader = null;
      }
      if (address.equals(masters.get(cursor))) {
        cursor = (cursor + 1) % masters.size();
      }
    }

    private void retryLater() {
      long remaining = deadlineNanos - host.clock().nanos();
      if (remaining <= 0) {
        giveUp();
      } else {
        loop.after(Math.min(remaining, backoff().nextNanos()), this::attempt);
      }
    }

    private Backoff backoff() {
      Backoff pauses = backoff;
      if (pauses == null) {
        long seed = host.entropy().nextLong();
        pauses = new Backoff(BACKOFF_FIRST_NANOS, BACKOFF_CAP_NANOS, seed);
        backoff = pauses;
      }
      return pauses;
    }

    private boolean isInDoubt() {
      return mayHaveHappened && request instanceof MasterRequest.Change;
    }

    private void giveUp() {
      boolean inDoubt = isInDoubt();
      Failure.Kind kind = inDoubt ? Failure.Kind.DEADLINE_EXCEEDED : Failure.Kind.UNAVAILABLE;
      String message =
          (inDoubt ? "it may or may not have happened" : "not done")
              + ": no answer from the masters "
              + String.join(",", masters)
              + " "
              + Failures.within(deadlineNanos - beganNanos, requestNanos)
              + "; last problem: "
              + lastProblem
              + "; see `oncefs raft status`";
      Reason reason = Failures.timeout(deadlineNanos - beganNanos, requestNanos);
      answer.completeExceptionally(new OperationFailed(Failure.of(kind, message).because(reason)));
    }
  }
}
