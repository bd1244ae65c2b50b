package io.oncefs.client.session.master;

import io.oncefs.client.core.Backoff;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.StallReporter;
import io.oncefs.common.Checks;
import io.oncefs.common.Id128;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the leading master. It remembers the leader, follows hints, and tries each
 * master while none is known. A request is repeated unchanged, with the same request id, until it
 * is answered or its deadline passes. Used on the event loop, except for {@link #askFromAnyThread}.
 */
public final class MasterClient {
  private static final long BACKOFF_FIRST_NANOS = 10_000_000L;

  /** Bounds how late a client notices that an election is over. */
  private static final long BACKOFF_CAP_NANOS = 150_000_000L;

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
    Call<R> call = new Call<>(request, expected, deadlineNanos, answer, true);
    String known = leader;
    if (known != null) {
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
    private boolean mayHaveHappened;
    private boolean background;

    /** How many masters in a row were unreachable since one last reported a problem. */
    private int unreachable;

    private String lastProblem = "no master was contacted";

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
      long remaining = deadlineNanos - host.clock().nanos();
      if (remaining <= 0) {
        giveUp();
        return;
      }
      attempts++;
      CallListener<MasterReply> listener =
          new CallListener<>() {
            @Override
            public void onReply(MasterReply reply) {
              if (completeOffLoop && address.equals(leader) && expected.isInstance(reply)) {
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

    /** A seal waits for fences, and waiting longer for it is cheaper than asking again. */
    private long attemptTimeoutNanos() {
      if (request instanceof MasterRequest.ReadFeed read) {
        return attemptNanos + TimeUnit.MILLISECONDS.toNanos(read.waitMillis());
      }
      return request instanceof MasterRequest.SealChunk ? 3 * attemptNanos : attemptNanos;
    }

    private void onReply(String address, MasterReply reply) {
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
        onProblem(address + " sent a response of the wrong type");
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
      switch (failed.code()) {
        case UNAVAILABLE, OUTCOME_UNKNOWN -> {
          mayHaveHappened |= failed.code() == MasterReply.Failed.Code.OUTCOME_UNKNOWN;
          onProblem(failed.message());
          if (request instanceof MasterRequest.Query) {
            // It may be a follower that cannot reach the leader.
            skipMaster(address);
          }
          retryLater();
        }
        default -> answer.completeExceptionally(new OperationFailed(Failures.ofMaster(failed)));
      }
    }

    private void onNotLeader(String address, @Nullable String hint) {
      onProblem(
          address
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
      if (attempts == unreachable || unreachable >= masters.size()) {
        report("master " + address + ": " + failure + " " + detail);
      }
    }

    private void onProblem(String problem) {
      unreachable = 0;
      report(problem);
    }

    private void report(String problem) {
      lastProblem = problem;
      if (!background) {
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
      answer.completeExceptionally(new OperationFailed(Failure.of(kind, message)));
    }
  }
}
