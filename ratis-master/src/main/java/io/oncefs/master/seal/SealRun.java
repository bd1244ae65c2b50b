package io.oncefs.master.seal;

import io.oncefs.common.AttemptTimeout;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.log.NotLeader;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Candidate;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.UncommittedParts;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest.CleanSeal;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.TimeMarks;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one seal. It executes the effects of its {@link SealCoordinator} until a decision is
 * applied.
 */
final class SealRun {
  private static final Logger LOG = LoggerFactory.getLogger(SealRun.class);
  private static final long FENCE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SEARCH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final Set<SealReason> REPLICA_DELAY_REASONS =
      Set.of(SealReason.REPLICA_SILENT, SealReason.REPLICA_BROKEN, SealReason.TAIL_NOT_STARTED);
  private static final long PROPOSE_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final ChunkRow row;
  private final SealReason reason;
  private final long startNanos;
  private final Sealer sealer;
  private final SealCoordinator coordinator;
  private final Queue<Waiter> waiters = new ArrayDeque<>();
  private final Map<StoreId, AttemptTimeout> timeouts = new HashMap<>();
  private final Map<StoreId, TimeMarks> times = new HashMap<>();
  private final UncommittedPartsFinder uncommitted = new UncommittedPartsFinder();
  private List<StoreId> unasked = List.of();
  private boolean started;
  private boolean tailWanted;
  private boolean proposing;

  /** How fast the chunk was filled; 0 unless its primary said so. */
  private long bytesPerSecond;

  /** The time of the last append, as far as the replies to the fences know it; otherwise 0. */
  private long appendedMillis;

  private boolean appendTimeFromPrimary;

  SealRun(ChunkRow row, SealReason reason, long startNanos, Sealer sealer) {
    this.row = row;
    this.reason = reason;
    this.startNanos = startNanos;
    this.sealer = sealer;
    this.coordinator =
        new SealCoordinator(
            row.id(), row.replicas(), sealer.context().isRestored(row.id()), sealer.graceNanos());
    if (sealer.context().isSalvaging()) {
      coordinator.expectSuccessor();
    }
  }

  /**
   * Holds a request that waits for the decision. It gets the next tail only if {@code wantTail} is
   * set.
   */
  record Waiter(boolean wantTail, long sinceNanos, Consumer<SealOutcome> answer) {}

  ChunkRow row() {
    return row;
  }

  SealReason reason() {
    return reason;
  }

  long startNanos() {
    return startNanos;
  }

  Collection<Waiter> waiters() {
    return waiters;
  }

  void add(Waiter waiter) {
    waiters.add(waiter);
    tailWanted |= waiter.wantTail();
  }

  /**
   * Removes and returns the waiters that arrived before this time. A tail that they requested is
   * still opened.
   */
  List<Waiter> takeWaiters(long beforeNanos) {
    List<Waiter> taken = new ArrayList<>();
    Waiter first = waiters.peek();
    while (first != null && first.sinceNanos() - beforeNanos < 0) {
      taken.add(waiters.remove());
      first = waiters.peek();
    }
    return taken;
  }

  /** Returns the stores that the decision is waiting for. */
  List<StoreId> awaited() {
    return Stream.concat(coordinator.awaited().stream(), unasked.stream()).distinct().toList();
  }

  /** Whether no decision is possible until a chunkserver returns. */
  boolean isStuck() {
    List<StoreId> awaited = coordinator.awaited();
    return !proposing && sealer.context().expired(awaited).containsAll(awaited);
  }

  /** Fences all replicas. */
  void begin() {
    if (!started) {
      started = true;
      execute(coordinator.begin());
    }
  }

  /**
   * Starts a seal at a position that the primary is said to have committed. Only the primary is
   * fenced if it confirms that position, and otherwise all replicas are.
   */
  void beginClean(CleanSeal clean) {
    Replica primary = row.replicas().get(0);
    fence(
        primary,
        fenced -> {
          if (!coordinator.isCommittedAt(clean.at(), primary.store(), fenced)) {
            begin();
          } else {
            List<StoreId> all = row.replicas().stream().map(Replica::store).toList();
            bytesPerSecond = clean.bytesPerSecond();
            propose(clean.at(), all);
          }
        },
        failure -> begin());
  }

  void wake() {
    execute(coordinator.wake(sealer.context().expired(coordinator.awaited()), sealer.nowNanos()));
  }

  private void execute(List<SealEffect> effects) {
    for (SealEffect effect : effects) {
      switch (effect) {
        case SealEffect.Fence fence ->
            sealer.schedule(this, fence.delayNanos(), () -> fence(fence.replica()));
        case SealEffect.Wake wake -> sealer.schedule(this, wake.delayNanos(), this::wake);
        case SealEffect.Search _ -> {
          SearchResult result = sealer.context().search(row.id());
          unasked = Stream.concat(result.unasked().stream(), result.silent().stream()).toList();
          execute(coordinator.searched(result, sealer.nowNanos()));
        }
        case SealEffect.Propose proposal -> {
          suspects().forEach(sealer.context()::suspect);
          propose(proposal.at(), proposal.valid());
        }
        case SealEffect.Alarm alarm -> {
          LOG.error("{}", alarm.message());
          sealer.metrics().alarm();
        }
        default -> {}
      }
    }
  }

  /**
   * Returns the stores that delayed the chunk: those that have not replied, or else the one that is
   * behind.
   */
  private List<StoreId> suspects() {
    List<StoreId> suspects = new ArrayList<>(coordinator.awaited());
    StoreId straggler = coordinator.straggler();
    if (straggler != null && suspects.isEmpty() && REPLICA_DELAY_REASONS.contains(reason)) {
      suspects.add(straggler);
    }
    return suspects;
  }

  private void fence(StoreId store) {
    fence(
        coordinator.replica(store),
        fenced -> execute(coordinator.fenced(store, fenced, sealer.nowNanos())),
        failure ->
            execute(
                failure == CallFailure.UNREACHABLE
                    ? coordinator.unreachable(store, sealer.nowNanos())
                    : coordinator.unanswered(store)));
  }

  /**
   * Fences one replica.
   *
   * @param onFailure receives null if the replica sent another reply than {@code Fenced}
   */
  private void fence(
      Replica replica,
      Consumer<ChunkReply.Fenced> onFenced,
      Consumer<@Nullable CallFailure> onFailure) {
    StoreId store = replica.store();
    AttemptTimeout timeout = timeouts.computeIfAbsent(store, first -> new AttemptTimeout());
    sealer.call(
        this,
        sealer.context().locate(replica).destination(),
        new ChunkRequest.Fence(row.id()),
        timeout.nanos(Math.max(FENCE_TIMEOUT_NANOS, sealer.graceNanos())),
        CallListener.of(
            reply -> {
              if (reply instanceof ChunkReply.Fenced fenced) {
                uncommitted.onFenced(store, fenced);
                recordAppendTime(store, fenced.appendedMillis());
                times.putIfAbsent(store, fenced.times());
                onFenced.accept(fenced);
              } else {
                suspect(store, reply.toString());
                onFailure.accept(null);
              }
            },
            (failure, detail) -> {
              if (failure == CallFailure.TIMEOUT) {
                timeout.onTimeout();
              }
              suspect(store, failure.describe(detail));
              onFailure.accept(failure);
            }));
  }

  /** The primary's time is preferred, because it is the one that clients have seen. */
  private void recordAppendTime(StoreId store, long millis) {
    if (millis != 0 && !appendTimeFromPrimary) {
      appendTimeFromPrimary = store.equals(row.replicas().get(0).store());
      appendedMillis = appendTimeFromPrimary ? millis : Math.max(appendedMillis, millis);
    }
  }

  /** Returns the marks that cover the most bytes. Among those, the primary's are preferred. */
  private TimeMarks timesUpTo(Position at) {
    TimeMarks best = TimeMarks.NONE;
    for (Replica each : row.replicas()) {
      TimeMarks marks = times.getOrDefault(each.store(), TimeMarks.NONE).cutTo(at.length());
      if (marks.length() > best.length()) {
        best = marks;
      }
    }
    return best;
  }

  private void suspect(StoreId store, String detail) {
    LOG.debug("could not fence {} on {}: {}", row.id(), store, detail);
    sealer.context().suspect(store);
  }

  private void propose(Position at, List<StoreId> valid) {
    if (proposing) {
      return;
    }
    proposing = true;
    long fromLsn = sealer.context().lostRoundsFromLsn(row.id());
    StoreId informed = uncommitted.bestInformed(valid);
    if (fromLsn < 0 || informed == null) {
      propose(at, valid, -1);
      return;
    }
    sealer.call(
        this,
        sealer.context().locate(coordinator.replica(informed)).destination(),
        UncommittedPartsFinder.firstRoundFrom(row.id(), fromLsn),
        SEARCH_TIMEOUT_NANOS,
        CallListener.of(
            reply -> {
              if (!(reply instanceof ChunkReply.FoundRecords found)) {
                onSearchFailed(reply.toString());
              } else if (!found.results().isEmpty()) {
                propose(at, valid, found.results().get(0).offset());
              } else if (uncommitted.hasForgottenCommit(informed, at, found.nextLsn())) {
                onSearchFailed(informed + " has restarted since it was fenced");
              } else {
                propose(at, valid, -1);
              }
            },
            (failure, detail) -> onSearchFailed(failure.describe(detail))));
  }

  /** Ends this seal. The next one fences again, and may find other replicas. */
  private void onSearchFailed(String cause) {
    sealer.refused(
        this,
        new Result.Refused(
            Code.UNAVAILABLE, "cannot search " + row.id() + " for transactions: " + cause));
  }

  private void propose(Position at, List<StoreId> valid, long lostOffset) {
    UncommittedParts parts =
        new UncommittedParts(uncommitted.beforeUndecided(at, valid), lostOffset);
    List<Candidate> candidates =
        tailWanted ? sealer.context().nextTail(row, at.lsn() == 0, reason, bytesPerSecond) : null;
    sealer
        .proposer()
        .propose(
            new Command.Seal(
                row.id(), at, valid, candidates, null, appendedMillis, parts, timesUpTo(at)),
            answer -> onProposalResult(answer, at, valid));
  }

  private void onProposalResult(ProposalResult answer, Position at, List<StoreId> valid) {
    proposing = false;
    if (!sealer.isRunning(this)) {
      return;
    }
    if (answer instanceof ProposalResult.Applied applied) {
      if (applied.result() instanceof Result.Decided decided) {
        sealer.finished(this, decided);
      } else {
        sealer.refused(this, (Result.Refused) applied.result());
      }
    } else if (answer instanceof ProposalResult.Lost lost) {
      if (lost.cause() instanceof NotLeader) {
        sealer.abandoned(this, lost);
      } else {
        // A repeated Seal changes nothing, so it does not matter whether this one was logged.
        sealer.schedule(this, PROPOSE_RETRY_NANOS, () -> propose(at, valid));
      }
    }
  }
}
