package io.oncefs.master.seal;

import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.log.NotLeader;
import io.oncefs.master.model.Candidate;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.Result;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterRequest.CleanSeal;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One seal under way: carries out what its coordinator wants until a decision is applied. */
final class SealRun {
  private static final Logger LOG = LoggerFactory.getLogger(SealRun.class);
  private static final long FENCE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Set<SealReason> WAITED_FOR_A_REPLICA =
      Set.of(SealReason.REPLICA_SILENT, SealReason.REPLICA_BROKEN, SealReason.TAIL_NOT_STARTED);
  private static final long PROPOSE_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final ChunkRow row;
  private final SealReason reason;
  private final long startNanos;
  private final Sealer sealer;
  private final SealCoordinator coordinator;
  private final Queue<Waiter> waiters = new ArrayDeque<>();
  private List<StoreId> unasked = List.of();
  private boolean begun;
  private boolean tailWanted;
  private boolean proposing;

  /** How fast the chunk was filled; 0 unless its primary said so. */
  private long bytesPerSecond;

  /** The time of the last append, as far as the replies to the fences know it; otherwise 0. */
  private long appendedMillis;

  private boolean appendTimeIsPrimarys;

  SealRun(ChunkRow row, SealReason reason, long startNanos, Sealer sealer) {
    this.row = row;
    this.reason = reason;
    this.startNanos = startNanos;
    this.sealer = sealer;
    this.coordinator =
        new SealCoordinator(row.id(), row.replicas(), sealer.world().isRestored(row.id()));
  }

  /** Who waits for the decision; without {@code wantTail} the next tail is not their concern. */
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

  /** Those who came before that moment do not wait any longer; what they wanted stays wanted. */
  List<Waiter> takeWaiters(long beforeNanos) {
    List<Waiter> taken = new ArrayList<>();
    Waiter first = waiters.peek();
    while (first != null && first.sinceNanos() - beforeNanos < 0) {
      taken.add(waiters.remove());
      first = waiters.peek();
    }
    return taken;
  }

  /** Whom the decision waits for. */
  List<StoreId> awaited() {
    return Stream.concat(coordinator.awaited().stream(), unasked.stream()).distinct().toList();
  }

  /** Whether there is no decision to be had before a server comes back. */
  boolean isStuck() {
    List<StoreId> awaited = coordinator.awaited();
    return !proposing && sealer.world().expired(awaited).containsAll(awaited);
  }

  /** Asks all replicas where they stand. */
  void begin() {
    if (!begun) {
      begun = true;
      carryOut(coordinator.begin());
    }
  }

  /**
   * Somebody says, for the primary, that all replicas stand at this position and that it has fenced
   * itself. If the primary itself says so too, the others need not be asked.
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
    carryOut(coordinator.wake(sealer.world().expired(coordinator.awaited()), sealer.nowNanos()));
  }

  private void carryOut(List<SealEffect> effects) {
    for (SealEffect effect : effects) {
      if (effect instanceof SealEffect.Fence fence) {
        sealer.later(this, fence.delayNanos(), () -> fence(fence.replica()));
      } else if (effect instanceof SealEffect.Wake wake) {
        sealer.later(this, wake.delayNanos(), this::wake);
      } else if (effect instanceof SealEffect.Search) {
        SearchResult result = sealer.world().search(row.id());
        unasked = Stream.concat(result.unasked().stream(), result.silent().stream()).toList();
        carryOut(coordinator.searched(result, sealer.nowNanos()));
      } else if (effect instanceof SealEffect.Propose proposal) {
        suspects().forEach(sealer.world()::suspect);
        propose(proposal.at(), proposal.valid());
      } else if (effect instanceof SealEffect.Alarm alarm) {
        LOG.error("{}", alarm.message());
        sealer.metrics().alarm();
      }
    }
  }

  /** Who held the chunk up: those that do not answer, or the one that lies behind. */
  private List<StoreId> suspects() {
    List<StoreId> suspects = new ArrayList<>(coordinator.awaited());
    StoreId straggler = coordinator.straggler();
    if (straggler != null && suspects.isEmpty() && WAITED_FOR_A_REPLICA.contains(reason)) {
      suspects.add(straggler);
    }
    return suspects;
  }

  private void fence(StoreId store) {
    fence(
        coordinator.replica(store),
        fenced -> carryOut(coordinator.fenced(store, fenced, sealer.nowNanos())),
        failure ->
            carryOut(
                failure == CallFailure.UNREACHABLE
                    ? coordinator.unreachable(store, sealer.nowNanos())
                    : coordinator.unanswered(store)));
  }

  /**
   * Asks one replica.
   *
   * @param failed is given null if there was an answer, but not to the question
   */
  private void fence(
      Replica replica,
      Consumer<ChunkReply.Fenced> answered,
      Consumer<@Nullable CallFailure> failed) {
    StoreId store = replica.store();
    sealer.call(
        this,
        sealer.world().locate(replica).destination(),
        new ChunkRequest.Fence(row.id()),
        FENCE_TIMEOUT_NANOS,
        CallListener.of(
            reply -> {
              if (reply instanceof ChunkReply.Fenced fenced) {
                noteAppendTime(store, fenced.appendedMillis());
                answered.accept(fenced);
              } else {
                suspect(store, reply.toString());
                failed.accept(null);
              }
            },
            (failure, detail) -> {
              suspect(store, failure + " " + detail);
              failed.accept(failure);
            }));
  }

  /** The primary's time is preferred, because it is the one that clients have seen. */
  private void noteAppendTime(StoreId store, long millis) {
    if (millis != 0 && !appendTimeIsPrimarys) {
      appendTimeIsPrimarys = store.equals(row.replicas().get(0).store());
      appendedMillis = appendTimeIsPrimarys ? millis : Math.max(appendedMillis, millis);
    }
  }

  private void suspect(StoreId store, String why) {
    LOG.debug("could not fence {} on {}: {}", row.id(), store, why);
    sealer.world().suspect(store);
  }

  private void propose(Position at, List<StoreId> valid) {
    if (proposing) {
      return;
    }
    proposing = true;
    List<Candidate> candidates =
        tailWanted ? sealer.world().nextTail(row, at.lsn() == 0, reason, bytesPerSecond) : null;
    sealer
        .proposer()
        .propose(
            new Command.Seal(row.id(), at, valid, candidates, null, appendedMillis),
            answer -> proposed(answer, at, valid));
  }

  private void proposed(ProposalResult answer, Position at, List<StoreId> valid) {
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
      if (lost.why() instanceof NotLeader) {
        sealer.abandoned(this, lost);
      } else {
        // A repeated Seal changes nothing, so it does not matter whether this one was logged.
        sealer.later(this, PROPOSE_AGAIN_NANOS, () -> propose(at, valid));
      }
    }
  }
}
