package io.oncefs.master.seal;

import io.oncefs.common.Backoff;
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
 * Determines where a chunk may be sealed, as ops/docs/reference/protocol.md describes.
 *
 * <pre>
 * COLLECTING --enough usable replies--> PROPOSED
 * </pre>
 *
 * <p>The replies are enough in three cases. All replicas have replied. Or a majority, or an already
 * sealed replica, has replied and a short grace period has passed. Or at least one has replied and
 * the leases of all others have expired. Until then the coordinator retries, and never guesses. Its
 * proposal covers every acknowledged record, because such a record lies below {@code prepared} in
 * every correct reply.
 *
 * <p>The grace period is for replies in flight. An unreachable replica has none, so a majority does
 * not wait for it. It still counts as silent, and never as having replied or expired.
 *
 * <p>The row of a restored chunk may name chunkservers that have since deleted their replicas, so
 * an empty replica proves nothing. Unless a replica is sealed, or a majority has data and none is
 * empty, the coordinator waits until the chunkservers have listed their replicas and every replica
 * found has replied. If a replica is empty, it also waits for chunkservers whose leases have
 * expired.
 *
 * <p>If the position of a lost seal is known, the coordinator waits for a replica that reaches it.
 * Records below that position may have been acknowledged although one replica lacks them. So an
 * expired lease does not end that wait, and only forgetting the silent stores does.
 *
 * <p>This class reads no clock and sends nothing. Its caller passes in events and executes the
 * effects.
 */
public final class SealCoordinator {
  static final long RETRY_MIN_NANOS = 50_000_000;
  static final long RETRY_MAX_NANOS = 2_000_000_000;

  private final ChunkId chunk;
  private final boolean restored;
  private final long graceNanos;
  private final Map<StoreId, FenceState> fences = new LinkedHashMap<>();
  private final Set<String> alarmed = new HashSet<>();
  private Set<StoreId> expired = Set.of();
  private List<StoreId> forgotten = List.of();
  private boolean proposed;
  private boolean salvaging;
  private @Nullable Position lostSeal;
  private @Nullable Long graceEndNanos;

  /**
   * @param restored whether lost masters may have sealed the chunk and moved its replicas
   * @param graceNanos how long the remaining replicas are waited for once a majority has replied
   */
  public SealCoordinator(ChunkId chunk, List<Replica> replicas, boolean restored, long graceNanos) {
    this.graceNanos = graceNanos;
    this.chunk = chunk;
    this.restored = restored;
    for (Replica replica : replicas) {
      fences.put(replica.store(), new FenceState(replica));
    }
  }

  /**
   * Says that a chunk of the lost masters may follow this one. The end is then chosen only after a
   * search, because it must be the one that this successor names.
   */
  public void expectSuccessor() {
    salvaging = true;
  }

  /** Fences all replicas. */
  public List<SealEffect> begin() {
    List<SealEffect> effects = new ArrayList<>();
    for (StoreId store : fences.keySet()) {
      effects.add(new SealEffect.Fence(store, 0));
    }
    return effects;
  }

  /**
   * Whether the primary's reply proves that all replicas end at this position. The primary must
   * have prepared exactly that much and know it to be committed, which takes the votes of all.
   */
  public boolean isCommittedAt(Position at, StoreId primary, Fenced reply) {
    FenceState replica = fences.get(primary);
    return replica != null
        && reply.store().equals(primary)
        && reply.generation().compareTo(replica.generation()) >= 0
        && reply.prepared().equals(at)
        && reply.committed() == at.lsn();
  }

  /** Handles a replica's reply to its fence. */
  public List<SealEffect> fenced(StoreId from, Fenced reply, long nowNanos) {
    List<SealEffect> effects = new ArrayList<>();
    FenceState replica = fences.get(from);
    if (replica == null || !reply.store().equals(from)) {
      return effects;
    }
    if (reply.generation().compareTo(replica.generation()) < 0) {
      replica.unusable = true;
      alarm(
          effects,
          from
              + " replies for "
              + chunk
              + " with generation "
              + reply.generation()
              + " but opened it with "
              + replica.generation()
              + ": it was restored from an older copy, so its reply is ignored");
    } else {
      replica.reply = reply;
    }
    replica.unreachable = false;
    conclude(effects, nowNanos);
    return effects;
  }

  /** Handles a fence that got no usable reply, by retrying with exponential backoff. */
  public List<SealEffect> unanswered(StoreId from) {
    FenceState replica = fences.get(from);
    return replica == null || replica.hasReplied() ? List.of() : retry(replica, false);
  }

  /**
   * Handles a fence that could not be delivered. It is retried, but the grace period does not wait
   * for it.
   */
  public List<SealEffect> unreachable(StoreId from, long nowNanos) {
    FenceState replica = fences.get(from);
    if (replica == null || replica.hasReplied()) {
      return List.of();
    }
    List<SealEffect> effects = retry(replica, true);
    conclude(effects, nowNanos);
    return effects;
  }

  private static List<SealEffect> retry(FenceState replica, boolean unreachable) {
    replica.unreachable = unreachable;
    long delay = Backoff.doubled(RETRY_MIN_NANOS, replica.failures, RETRY_MAX_NANOS);
    replica.failures++;
    List<SealEffect> effects = new ArrayList<>();
    effects.add(new SealEffect.Fence(replica.store(), delay));
    return effects;
  }

  /**
   * Handles the result of a search. Newly found replicas are fenced too, and count like the others.
   */
  public List<SealEffect> searched(SearchResult result, long nowNanos) {
    List<SealEffect> effects = new ArrayList<>();
    boolean mayBeElsewhere = !result.silent().isEmpty() || result.awaitsTiers();
    lostSeal = result.sealedAt();
    forgotten = result.forgotten();
    boolean complete =
        result.unasked().isEmpty() && !result.surveying() && !(mayBeElsewhere && hasEmptyReplica());
    Replica recalled = result.recalled();
    if (recalled != null) {
      // The store may have answered before it got the replica. Its new answer is conclusive.
      FenceState state = fences.get(recalled.store());
      if (state == null || (state.reply != null && !state.reply.sealed())) {
        fences.put(recalled.store(), new FenceState(recalled));
        effects.add(new SealEffect.Fence(recalled.store(), RETRY_MIN_NANOS));
      }
      complete = false;
    }
    for (Replica each : result.found()) {
      FenceState existing = fences.get(each.store());
      if (existing == null) {
        fences.put(each.store(), new FenceState(each));
        effects.add(new SealEffect.Fence(each.store(), 0));
      }
      complete &= existing != null && existing.hasReplied();
    }
    if (complete) {
      conclude(effects, /* searched= */ true, nowNanos);
    }
    return effects;
  }

  /** Returns one of the replicas that are being fenced. */
  Replica replica(StoreId store) {
    return Objects.requireNonNull(fences.get(store)).replica;
  }

  /** Re-evaluates the replies at a later time, given the stores whose leases have now expired. */
  public List<SealEffect> wake(Set<StoreId> expiredNow, long nowNanos) {
    expired = Set.copyOf(expiredNow);
    List<SealEffect> effects = new ArrayList<>();
    conclude(effects, nowNanos);
    return effects;
  }

  /** Returns the replicas that have not replied. */
  public List<StoreId> awaited() {
    return fences.values().stream()
        .filter(each -> !each.hasReplied())
        .map(FenceState::store)
        .toList();
  }

  /**
   * Returns the single replica that is behind all others, and so probably delayed them; null if
   * there is none.
   */
  public @Nullable StoreId straggler() {
    List<Fenced> replies = new ArrayList<>();
    for (FenceState each : fences.values()) {
      Fenced reply = each.reply;
      if (reply != null) {
        replies.add(reply);
      }
    }
    replies.sort(Comparator.comparingLong(each -> each.prepared().lsn()));
    return replies.size() > 1 && replies.get(0).prepared().lsn() < replies.get(1).prepared().lsn()
        ? replies.get(0).store()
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
    boolean othersExpired = awaited().stream().allMatch(expired::contains);
    boolean enough = usable.isMajorityOf(fences.size()) || usable.isSealed();
    if (!othersExpired && !graceIsOver(enough, effects, nowNanos)) {
      return;
    }
    if (restored && !searched && !isConclusive(usable)) {
      effects.add(new SealEffect.Search());
      return;
    }
    if (usable.isEmpty()) {
      return;
    }
    FenceReplies deciding = restored ? usable.ofHolders() : usable;
    Position known = usable.isSealed() ? null : lostSeal;
    boolean held = known != null && !usable.valid(known).isEmpty();
    if (known != null && !held && !forgotten.containsAll(awaited())) {
      return;
    }
    Position at = held ? known : deciding.end(message -> alarm(effects, message));
    if (at != null) {
      proposed = true;
      effects.add(new SealEffect.Propose(at, usable.valid(at)));
    }
  }

  /** Whether these replies alone show where the chunk was sealed, or that no replica was moved. */
  private boolean isConclusive(FenceReplies usable) {
    return usable.isSealed()
        || (!salvaging && usable.isMajorityOf(fences.size()) && !hasEmptyReplica());
  }

  /**
   * Whether any replica is empty. It may have been deleted after the chunk was copied elsewhere.
   */
  private boolean hasEmptyReplica() {
    for (FenceState each : fences.values()) {
      Fenced reply = each.reply;
      if (reply != null && reply.prepared().lsn() == 0) {
        return true;
      }
    }
    return false;
  }

  private FenceReplies usable(List<SealEffect> effects) {
    List<Fenced> replies = new ArrayList<>();
    for (FenceState each : fences.values()) {
      Fenced reply = each.reply;
      if (reply != null && !each.unusable) {
        replies.add(reply);
      }
    }
    return FenceReplies.among(replies, chunk, message -> alarm(effects, message));
  }

  private boolean graceIsOver(boolean enough, List<SealEffect> effects, long nowNanos) {
    if (!enough) {
      graceEndNanos = null;
      return false;
    }
    if (fences.values().stream().noneMatch(this::mayStillReply)) {
      return true;
    }
    Long end = graceEndNanos;
    if (end == null) {
      graceEndNanos = nowNanos + graceNanos;
      effects.add(new SealEffect.Wake(graceNanos));
      return false;
    }
    return nowNanos - end >= 0;
  }

  private boolean mayStillReply(FenceState each) {
    return !each.hasReplied() && !each.unreachable && !expired.contains(each.store());
  }

  /** Raises each alarm once, however often the replies are evaluated. */
  private void alarm(List<SealEffect> effects, String message) {
    if (alarmed.add(message)) {
      effects.add(new SealEffect.Alarm(message));
    }
  }

  /** Tracks the fence of one replica. */
  private static final class FenceState {
    private final Replica replica;
    private @Nullable Fenced reply;
    private boolean unusable;

    /** Whether the last fence could not be delivered. */
    private boolean unreachable;

    private int failures;

    FenceState(Replica replica) {
      this.replica = replica;
    }

    StoreId store() {
      return replica.store();
    }

    Generation generation() {
      return replica.generation();
    }

    boolean hasReplied() {
      return reply != null || unusable;
    }
  }
}
