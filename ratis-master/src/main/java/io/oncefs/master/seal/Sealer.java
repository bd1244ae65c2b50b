package io.oncefs.master.seal;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterRequest.CleanSeal;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the leader's seals, one for each chunk however many requests ask for it. Confined to the
 * master's event loop.
 */
public final class Sealer {
  private static final Logger LOG = LoggerFactory.getLogger(Sealer.class);
  private static final int WAITERS_MAX = 10_000;

  /**
   * How long a request waits for a seal. It is shorter than any caller's timeout. Otherwise the
   * abandoned calls of a retrying chunkserver would pile up while a replica is down, until its
   * heartbeats were no longer read.
   */
  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2_500);

  private static final long NOTIFY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * The permanent refusals of a seal decision: the replica has diverged, is the remainder of a
   * copy, or is unreadable.
   */
  private static final Set<Code> PERMANENT_REFUSALS =
      Set.of(Code.DIVERGED, Code.NOT_HERE, Code.CORRUPT);

  private final SealContext context;
  private final long graceNanos;
  private final Proposer proposer;
  private final ChunkCalls calls;
  private final EventLoop loop;
  private final Clock clock;
  private final MasterMetrics metrics;
  private final Map<ChunkId, SealRun> runs = new LinkedHashMap<>();

  public Sealer(
      SealContext context,
      VoteTimeouts votes,
      Proposer proposer,
      ChunkCalls calls,
      EventLoop loop,
      Clock clock,
      MasterMetrics metrics) {
    this.context = context;
    this.graceNanos = votes.sealGraceNanos();
    this.proposer = proposer;
    this.calls = calls;
    this.loop = loop;
    this.clock = clock;
    this.metrics = metrics;
  }

  /**
   * Seals a chunk that this node knows, or returns its existing seal.
   *
   * @param clean the position that all replicas are said to have, so that only the primary is
   *     fenced; null to fence all
   */
  public void seal(
      ChunkRow row,
      SealReason reason,
      @Nullable CleanSeal clean,
      boolean wantTail,
      Consumer<SealOutcome> answer) {
    ChunkRow.Decision decision = row.decision();
    if (decision != null) {
      answerDecided(row, decision.at(), wantTail, answer);
      return;
    }
    SealRun run = runs.get(row.id());
    boolean isNew = run == null;
    if (run == null) {
      run = new SealRun(row, reason, clock.nanos(), this);
      runs.put(row.id(), run);
    }
    if (run.waiters().size() >= WAITERS_MAX) {
      answer.accept(new SealOutcome.Overloaded());
      return;
    }
    run.add(new SealRun.Waiter(wantTail, clock.nanos(), answer));
    if (clean != null) {
      run.beginClean(clean);
    } else if (isNew) {
      LOG.info("sealing {} of {}: {}", row.id(), row.file(), reason);
      run.begin();
    }
  }

  /** Seals a chunk without waiting for the outcome. */
  public void seal(ChunkRow row, SealReason reason) {
    if (!isSealing(row.id())) {
      seal(row, reason, null, false, outcome -> {});
    }
  }

  /**
   * Counts the seals that are making progress. A seal whose remaining replicas have expired leases
   * is not counted, because it may wait for days.
   */
  public int running() {
    return (int) runs.values().stream().filter(run -> !run.isStuck()).count();
  }

  public boolean isSealing(ChunkId chunk) {
    return runs.containsKey(chunk);
  }

  /**
   * Re-evaluates seals against expired leases, and answers requests that have waited too long. Call
   * it a few times a second.
   */
  public void tick() {
    long before = clock.nanos() - WAIT_NANOS_MAX;
    for (SealRun run : List.copyOf(runs.values())) {
      run.wake();
      List<SealRun.Waiter> overdue = isRunning(run) ? run.takeWaiters(before) : List.of();
      overdue.forEach(each -> each.answer().accept(new SealOutcome.InProgress(run.awaited())));
    }
  }

  /**
   * Abandons all seals, because this node no longer leads. The next leader will seal these chunks.
   */
  public void end(ProposalResult.Lost cause) {
    for (SealRun run : List.copyOf(runs.values())) {
      abandoned(run, cause);
    }
  }

  /** Returns the seals in progress. */
  public List<SealStatus> status() {
    List<SealStatus> status = new ArrayList<>();
    for (SealRun run : runs.values()) {
      long ageMillis = (clock.nanos() - run.startNanos()) / 1_000_000;
      status.add(new SealStatus(run.row().id(), run.reason(), ageMillis, run.awaited()));
    }
    return status;
  }

  /** Sends the seal decision to a replica, and reports its reply to the context. */
  public void sendDecision(ChunkRow row, Replica replica) {
    ChunkRow.Decision decision = row.decision();
    if (decision == null) {
      return;
    }
    StoreId store = replica.store();
    calls.call(
        context.locate(replica).destination(),
        new ChunkRequest.Sealed(row.id(), decision.at()),
        NOTIFY_TIMEOUT_NANOS,
        CallListener.of(
            reply -> loop.execute(() -> onDecisionReply(row, decision, replica, reply)),
            (failure, detail) -> {
              // The replies to heartbeats repeat the decision.
              LOG.debug("could not notify {} of the seal of {}: {}", store, row.id(), failure);
            }));
  }

  private void onDecisionReply(
      ChunkRow row, ChunkRow.Decision decision, Replica replica, ChunkReply reply) {
    StoreId store = replica.store();
    if (reply instanceof ChunkReply.Done) {
      context.confirmed(store, row.id(), true);
    } else if (reply instanceof ChunkReply.Refused refused
        && PERMANENT_REFUSALS.contains(refused.code())) {
      if (decision.valid().contains(store)) {
        LOG.error(
            "the log lists {} as valid on {}, but it cannot be sealed there: {}",
            row.id(),
            store,
            refused.message());
        metrics.alarm();
        context.suspectReplica(store, row.id());
      }
      if (refused.code() != Code.NOT_HERE && context.mayBeLonger(row, store)) {
        queryLength(row.id(), decision.at(), replica);
      } else {
        context.confirmed(store, row.id(), false);
      }
    }
  }

  /**
   * Fences a replica to learn its length. Without a reply nothing is recorded, so the decision is
   * resent later.
   */
  private void queryLength(ChunkId chunk, Position at, Replica replica) {
    calls.call(
        context.locate(replica).destination(),
        new ChunkRequest.Fence(chunk),
        NOTIFY_TIMEOUT_NANOS,
        CallListener.of(
            reply -> loop.execute(() -> onLength(chunk, at, replica.store(), reply)),
            (failure, detail) ->
                LOG.debug("{} did not report where {} ends: {}", replica.store(), chunk, failure)));
  }

  /**
   * Discards a shorter replica, which holds nothing that the valid ones lack. Any other may hold
   * more data, and is set aside.
   */
  private void onLength(ChunkId chunk, Position at, StoreId store, ChunkReply reply) {
    if (reply instanceof ChunkReply.Fenced fenced && fenced.prepared().lsn() < at.lsn()) {
      context.confirmed(store, chunk, false);
    } else if (reply instanceof ChunkReply.Fenced
        || (reply instanceof ChunkReply.Refused refused && refused.code() == Code.CORRUPT)) {
      LOG.error(
          "{} is sealed at {}; {} keeps a replica that may hold more data: {}",
          chunk,
          at,
          store,
          reply);
      metrics.alarm();
      proposer.propose(new Command.SetAside(chunk, store), answer -> {});
    }
  }

  void finished(SealRun run, Result.Decided decided) {
    runs.remove(run.row().id());
    metrics.sealed(run.reason(), clock.nanos() - run.startNanos());
    ChunkInfo sealed = decided.chunk();
    Position at = sealed.sealedAt();
    if (at == null) {
      return;
    }
    LOG.info("sealed {} of {} at {} after {}", run.row().id(), run.row().file(), at, run.reason());
    context.decided(sealed);
    ChunkRow row = context.chunk(run.row().id());
    Result.Tail tail = decided.nextTail();
    // Answer the waiters first, because appends are blocked until they learn of the next chunk.
    for (SealRun.Waiter waiter : run.waiters()) {
      if (tail != null || row == null) {
        ChunkInfo next = tail == null ? null : tail.chunk();
        waiter.answer().accept(new SealOutcome.Decided(at, waiter.wantTail() ? next : null));
      } else {
        answerDecided(row, at, waiter.wantTail(), waiter.answer());
      }
    }
    if (tail != null && tail.opened()) {
      context.opened(tail.chunk());
    }
    if (row != null) {
      row.replicas().forEach(replica -> sendDecision(row, replica));
    }
  }

  private void answerDecided(
      ChunkRow row, Position at, boolean wantTail, Consumer<SealOutcome> answer) {
    if (!wantTail) {
      answer.accept(new SealOutcome.Decided(at, null));
      return;
    }
    context.openTail(row.file(), tail -> answer.accept(new SealOutcome.Decided(at, tail)));
  }

  void refused(SealRun run, Result.Refused cause) {
    runs.remove(run.row().id());
    LOG.error("{} cannot be sealed: {}", run.row().id(), cause.message());
    run.waiters().forEach(waiter -> waiter.answer().accept(new SealOutcome.Refused(cause)));
  }

  void abandoned(SealRun run, ProposalResult.Lost cause) {
    runs.remove(run.row().id());
    run.waiters().forEach(waiter -> waiter.answer().accept(new SealOutcome.Lost(cause)));
  }

  boolean isRunning(SealRun run) {
    return runs.get(run.row().id()) == run;
  }

  /** Runs a task after a delay, if its seal is still in progress then. */
  void schedule(SealRun run, long delayNanos, Runnable task) {
    Runnable guarded =
        () -> {
          if (isRunning(run)) {
            task.run();
          }
        };
    if (delayNanos == 0) {
      guarded.run();
    } else {
      loop.after(delayNanos, guarded);
    }
  }

  /**
   * Calls a chunkserver. The listener runs on the event loop, and only if the seal is still in
   * progress.
   */
  void call(
      SealRun run,
      Destination to,
      ChunkRequest request,
      long timeoutNanos,
      CallListener<ChunkReply> listener) {
    calls.call(
        to,
        request,
        timeoutNanos,
        CallListener.of(
            reply -> loop.execute(() -> schedule(run, 0, () -> listener.onReply(reply))),
            (failure, detail) ->
                loop.execute(() -> schedule(run, 0, () -> listener.onFailure(failure, detail)))));
  }

  long graceNanos() {
    return graceNanos;
  }

  SealContext context() {
    return context;
  }

  Proposer proposer() {
    return proposer;
  }

  MasterMetrics metrics() {
    return metrics;
  }

  long nowNanos() {
    return clock.nanos();
  }
}
