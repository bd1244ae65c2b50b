package io.oncefs.master.seal;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Generation;
import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.master.model.Replica;
import io.oncefs.protocol.ChunkReply.Fenced;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds out where a chunk may be sealed, as ops/docs/protocol.md describes.
 *
 * <pre>
 * COLLECTING --enough usable answers--> PROPOSED
 * </pre>
 *
 * <p>Enough is: an answer of every replica; or of a majority, or of one that is sealed already, and
 * a short grace is over; or, when the leases of those that are silent have expired, what is there,
 * but at least one. While there is not enough it asks again and again, and never guesses. Whatever
 * it proposes covers every record that was ever acknowledged: such a record lies below {@code
 * prepared} of every honest answer.
 *
 * <p>The grace is for an answer that is on its way. Where nobody listens none is, so a majority
 * does not wait for that replica; but it counts as silent, never as an answer or as expired.
 *
 * <p>The row of a chunk that came back with a backup may name servers that have let go of it since.
 * An answer that has nothing says nothing then: unless most have something and none has nothing, it
 * is not concluded before all servers were asked what they hold, and whoever has a replica has
 * answered. Where one has nothing, that goes for servers that are silent, too.
 *
 * <p>It knows no clock and sends nothing: its caller hands events in and carries effects out.
 */
public final class SealCoordinator {
  /** How long the slow ones get once a majority has answered. */
  static final long GRACE_NANOS = 50_000_000;

  static final long RETRY_MIN_NANOS = 50_000_000;
  static final long RETRY_MAX_NANOS = 2_000_000_000;

  private final ChunkId chunk;
  private final boolean restored;
  private final Map<StoreId, Asked> asked = new LinkedHashMap<>();
  private final Set<String> alarmed = new HashSet<>();
  private Set<StoreId> expired = Set.of();
  private boolean proposed;
  private @Nullable Long graceEndNanos;

  /**
   * @param restored whether the chunk may have been sealed, and its replicas moved, by masters that
   *     are lost
   */
  public SealCoordinator(ChunkId chunk, List<Replica> replicas, boolean restored) {
    this.chunk = chunk;
    this.restored = restored;
    for (Replica replica : replicas) {
      asked.put(replica.store(), new Asked(replica));
    }
  }

  /** Fences all replicas. */
  public List<SealEffect> begin() {
    List<SealEffect> effects = new ArrayList<>();
    for (StoreId store : asked.keySet()) {
      effects.add(new SealEffect.Fence(store, 0));
    }
    return effects;
  }

  /**
   * Whether this answer of the primary says that the chunk ends there and every replica has voted
   * for all of it: a primary knows as committed what all have voted for, and has nothing else.
   */
  public boolean isCommittedAt(Position at, StoreId primary, Fenced answer) {
    Asked replica = asked.get(primary);
    return replica != null
        && answer.store().equals(primary)
        && answer.generation().compareTo(replica.generation()) >= 0
        && answer.prepared().equals(at)
        && answer.committed() == at.lsn();
  }

  /** A replica says where it stands. */
  public List<SealEffect> fenced(StoreId from, Fenced answer, long nowNanos) {
    List<SealEffect> effects = new ArrayList<>();
    Asked replica = asked.get(from);
    if (replica == null || !answer.store().equals(from)) {
      return effects;
    }
    if (answer.generation().compareTo(replica.generation()) < 0) {
      replica.unusable = true;
      alarm(
          effects,
          from
              + " replies for "
              + chunk
              + " with generation "
              + answer.generation()
              + " but opened it with "
              + replica.generation()
              + ": it was restored from an older copy, so its reply is ignored");
    } else {
      replica.answer = answer;
    }
    replica.unreachable = false;
    conclude(effects, nowNanos);
    return effects;
  }

  /** A fence got no usable answer: ask again, ever less often. */
  public List<SealEffect> unanswered(StoreId from) {
    Asked replica = asked.get(from);
    return replica == null || replica.isSettled() ? List.of() : askAgain(replica, false);
  }

  /** A fence reached nobody, and none of it is on its way: not waited for, but asked again. */
  public List<SealEffect> unreachable(StoreId from, long nowNanos) {
    Asked replica = asked.get(from);
    if (replica == null || replica.isSettled()) {
      return List.of();
    }
    List<SealEffect> effects = askAgain(replica, true);
    conclude(effects, nowNanos);
    return effects;
  }

  private static List<SealEffect> askAgain(Asked replica, boolean unreachable) {
    replica.unreachable = unreachable;
    long delay = RETRY_MIN_NANOS << Math.min(replica.failures, 10);
    replica.failures++;
    List<SealEffect> effects = new ArrayList<>();
    effects.add(new SealEffect.Fence(replica.store(), Math.min(delay, RETRY_MAX_NANOS)));
    return effects;
  }

  /** Who else has a replica is asked as well, and counts like the others. */
  public List<SealEffect> searched(SearchResult result, long nowNanos) {
    List<SealEffect> effects = new ArrayList<>();
    boolean over = result.unasked().isEmpty() && (result.silent().isEmpty() || !isAbsent());
    for (Replica each : result.found()) {
      Asked known = asked.get(each.store());
      if (known == null) {
        asked.put(each.store(), new Asked(each));
        effects.add(new SealEffect.Fence(each.store(), 0));
      }
      over &= known != null && known.isSettled();
    }
    if (over) {
      conclude(effects, /* searched= */ true, nowNanos);
    }
    return effects;
  }

  /** One of those that are asked. */
  Replica replica(StoreId store) {
    return Objects.requireNonNull(asked.get(store)).replica;
  }

  /** Time has passed, and these are the stores whose leases have expired. */
  public List<SealEffect> wake(Set<StoreId> expiredNow, long nowNanos) {
    expired = Set.copyOf(expiredNow);
    List<SealEffect> effects = new ArrayList<>();
    conclude(effects, nowNanos);
    return effects;
  }

  /** Replicas that have not answered: what a stuck seal waits for. */
  public List<StoreId> awaited() {
    return asked.values().stream().filter(each -> !each.isSettled()).map(Asked::store).toList();
  }

  /**
   * The one replica that lies behind all others, if there is one: if they waited for somebody, it
   * was this.
   */
  public @Nullable StoreId straggler() {
    List<Fenced> answers = new ArrayList<>();
    for (Asked each : asked.values()) {
      Fenced answer = each.answer;
      if (answer != null) {
        answers.add(answer);
      }
    }
    answers.sort(Comparator.comparingLong(each -> each.prepared().lsn()));
    return answers.size() > 1 && answers.get(0).prepared().lsn() < answers.get(1).prepared().lsn()
        ? answers.get(0).store()
        : null;
  }

  private void conclude(List<SealEffect> effects, long nowNanos) {
    conclude(effects, /* searched= */ false, nowNanos);
  }

  private void conclude(List<SealEffect> effects, boolean searched, long nowNanos) {
    if (proposed) {
      return;
    }
    FenceReplies usable = usable(effects);
    boolean othersGone = awaited().stream().allMatch(expired::contains);
    boolean enough = usable.isMajorityOf(asked.size()) || usable.isSealed();
    if (!othersGone && !graceIsOver(enough, effects, nowNanos)) {
      return;
    }
    if (restored && !searched && !isEvident(usable)) {
      effects.add(new SealEffect.Search());
      return;
    }
    if (usable.isEmpty()) {
      return;
    }
    FenceReplies deciding = restored ? usable.ofHolders() : usable;
    Position at = deciding.end(message -> alarm(effects, message));
    if (at != null) {
      proposed = true;
      effects.add(new SealEffect.Propose(at, usable.valid(at)));
    }
  }

  /** Whether these answers alone show that no replica was moved, or where the chunk was sealed. */
  private boolean isEvident(FenceReplies usable) {
    return usable.isSealed() || (usable.isMajorityOf(asked.size()) && !isAbsent());
  }

  /** Whether a replica is not there: it may have been let go of once there were others. */
  private boolean isAbsent() {
    for (Asked each : asked.values()) {
      Fenced answer = each.answer;
      if (answer != null && answer.prepared().lsn() == 0) {
        return true;
      }
    }
    return false;
  }

  private FenceReplies usable(List<SealEffect> effects) {
    List<Fenced> answers = new ArrayList<>();
    for (Asked each : asked.values()) {
      Fenced answer = each.answer;
      if (answer != null && !each.unusable) {
        answers.add(answer);
      }
    }
    return FenceReplies.among(answers, chunk, message -> alarm(effects, message));
  }

  private boolean graceIsOver(boolean enough, List<SealEffect> effects, long nowNanos) {
    if (!enough) {
      graceEndNanos = null;
      return false;
    }
    if (asked.values().stream().noneMatch(this::mayStillAnswer)) {
      return true;
    }
    Long end = graceEndNanos;
    if (end == null) {
      graceEndNanos = nowNanos + GRACE_NANOS;
      effects.add(new SealEffect.Wake(GRACE_NANOS));
      return false;
    }
    return nowNanos - end >= 0;
  }

  private boolean mayStillAnswer(Asked each) {
    return !each.isSettled() && !each.unreachable && !expired.contains(each.store());
  }

  /** Each alarm once, however often the answers are looked at. */
  private void alarm(List<SealEffect> effects, String message) {
    if (alarmed.add(message)) {
      effects.add(new SealEffect.Alarm(message));
    }
  }

  /** A replica and what it has answered. */
  private static final class Asked {
    private final Replica replica;
    private @Nullable Fenced answer;
    private boolean unusable;

    /** Whether the last fence found nobody there. */
    private boolean unreachable;

    private int failures;

    Asked(Replica replica) {
      this.replica = replica;
    }

    StoreId store() {
      return replica.store();
    }

    Generation generation() {
      return replica.generation();
    }

    boolean isSettled() {
      return answer != null || unusable;
    }
  }
}
