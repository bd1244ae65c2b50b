package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.DirectWriteSettings;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.primary.PrimaryState.Grant;
import io.oncefs.chunk.core.primary.PrimaryState.Phase;
import io.oncefs.common.Position;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Appended;
import io.oncefs.protocol.ChunkReply.Vote;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.ReturnTurn;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Grants the next LSN to a lone writer, which then sends its record to all replicas itself.
 *
 * <p>A granted LSN holds that writer's record or nothing, ever. Nothing else is admitted until the
 * grant is returned. If it is not returned, the chunk is sealed.
 *
 * <p>While a grant is out, this class handles all writer requests. Otherwise it only counts the
 * appends, to decide when to make a grant.
 */
final class DirectWrites {
  private static final int BACKOFF_FACTOR_MAX = 64;

  /** The steps that a direct write shares with an ordinary append. */
  interface Coordinator {
    /** Whether the phase allows admission. If not, the request is refused, held or deferred. */
    boolean mayAdmit(ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects);

    /**
     * Admits the append as a batch of its own, and stores it on the local replica only. Returns
     * false if that does not give the batch that the writer sent to the other replicas.
     */
    boolean prepareLocally(Append append, Consumer<ChunkReply> answer, long now, Effects effects);

    /** Commits the batches that all replicas have voted for. */
    void commit(long now, Effects effects);

    void admitDeferred(long now, Effects effects);

    void requestSeal(Effects effects);
  }

  private final DirectWriteSettings settings;
  private final boolean hasOtherReplicas;
  private final Pipeline pipeline;
  private final DeferredRequests deferred;
  private final PrimaryState state;
  private final Coordinator coordinator;
  private @Nullable WriterId writer;
  private int consecutiveAppends;

  /** How many consecutive appends the next grant requires. */
  private int requiredAppends;

  /** How many direct writes the current grant has been used for. */
  private int writesInGrant;

  private long lastReplyNanos;
  private long lastActivityNanos;

  /**
   * @param replicas the chunk's replica count. With one replica, a direct write saves nothing.
   * @param deferred the requests that wait until the grant is returned
   */
  DirectWrites(
      DirectWriteSettings settings,
      int replicas,
      Pipeline pipeline,
      DeferredRequests deferred,
      PrimaryState state,
      Coordinator coordinator) {
    this.settings = settings;
    this.requiredAppends = settings.afterAppends();
    this.hasOtherReplicas = replicas > 1;
    this.pipeline = pipeline;
    this.deferred = deferred;
    this.state = state;
    this.coordinator = coordinator;
  }

  /** Whether the request must go to {@link #onRequest} instead of being admitted. */
  boolean intercepts(ChunkRequest request) {
    return isGranted() || request instanceof ReturnTurn;
  }

  /** Handles a direct write or a returned grant, and defers every other request. */
  void onRequest(ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (request instanceof ReturnTurn returned) {
      onGrantReturned(returned, now, effects);
      effects.reply(answer, new ChunkReply.Done());
    } else if (isDirectWrite(request)) {
      onDirectWrite((Append) request, answer, now, effects);
    } else if (coordinator.mayAdmit(request, answer, now, effects)) {
      deferred.add(request, answer, now, effects);
    }
  }

  /** Stores a direct write locally. If that fails, the chunk is sealed. */
  private void onDirectWrite(
      Append append, Consumer<ChunkReply> answer, long now, Effects effects) {
    // The writer sends a batch only after all replicas have voted for the previous one.
    pipeline.othersHaveVoted(now);
    coordinator.commit(now, effects);
    if (!coordinator.mayAdmit(append, answer, now, effects)) {
      return;
    }
    if (coordinator.prepareLocally(append, answer, now, effects)) {
      state.enter(Grant.STORING);
      writesInGrant++;
    } else if (state.is(Phase.SERVING)) {
      coordinator.requestSeal(effects);
    }
  }

  /** Handles a returned grant. Ignores a duplicate of one that was already returned. */
  private void onGrantReturned(ReturnTurn returned, long now, Effects effects) {
    if (!isGranted()) {
      return;
    }
    if (!returned.everywhere()) {
      coordinator.requestSeal(effects);
    } else if (returned.at().equals(pipeline.sentEnd())) {
      endGrant();
      pipeline.othersHaveVoted(now);
      coordinator.commit(now, effects);
      coordinator.admitDeferred(now, effects);
    }
  }

  /** Whether a writer holds the grant, or held it and never returned it. */
  boolean isGranted() {
    return !state.is(Grant.NONE);
  }

  /** Counts the consecutive appends of one writer. Called before each ordinary admission. */
  void observe(ChunkRequest request, long now) {
    WriterId candidate =
        pipeline.isIdle() && isEligible(request) ? ((Append) request).writer() : null;
    boolean consecutive =
        candidate != null
            && Objects.equals(writer, candidate)
            && now - lastReplyNanos <= settings.withinNanos();
    consecutiveAppends = consecutive ? consecutiveAppends + 1 : 0;
    writer = candidate;
  }

  private static boolean isEligible(ChunkRequest request) {
    return request instanceof Append append && append.takesTurns() && append.records().size() == 1;
  }

  /**
   * Sends the replies of a committed batch, and adds a grant to one of them if its writer
   * qualifies.
   *
   * @param mayGrant whether the chunk is serving and its replicas vote quickly
   */
  void sendReplies(InflightBatch committed, boolean mayGrant, long now, Effects effects) {
    lastReplyNanos = now;
    boolean grants = mayGrant && hasOtherReplicas && consecutiveAppends >= requiredAppends;
    for (PendingReply each : committed.waiting()) {
      ChunkReply reply = each.reply();
      if (grants && !isGranted() && isIdle() && reply instanceof Appended appended) {
        state.enter(Grant.OUT);
        writesInGrant = 0;
        lastActivityNanos = now;
        reply = appended.withTurn(pipeline.committedAt());
      }
      effects.reply(each.to(), reply);
    }
  }

  private boolean isIdle() {
    return pipeline.isIdle() && deferred.isEmpty();
  }

  /** Whether this is the batch that the grant's holder has sent to the other replicas. */
  private boolean isDirectWrite(ChunkRequest request) {
    if (!isGranted() || !(request instanceof Append append)) {
      return false;
    }
    Position prepared = append.prepared();
    return prepared != null
        && prepared.lsn() == pipeline.sentEnd().lsn() + 1
        && Objects.equals(writer, append.writer());
  }

  /** Sends the local vote to the writer, which counts the votes itself. */
  void onStored(Position at, boolean serving, long now, Effects effects) {
    state.enter(Grant.OUT);
    lastActivityNanos = now;
    Vote vote = new Vote(at, serving && deferred.isEmpty());
    pipeline.onLocalVote(at.lsn() - 1, now).forEach(each -> effects.reply(each.to(), vote));
  }

  /**
   * Ends the grant. A grant that was hardly used cost more than it saved, for example when each
   * append waits for a reader of the previous one. The next grant then requires more appends.
   */
  private void endGrant() {
    state.enter(Grant.NONE);
    consecutiveAppends = 0;
    requiredAppends =
        writesInGrant >= requiredAppends
            ? settings.afterAppends()
            : Math.min(2 * requiredAppends, BACKOFF_FACTOR_MAX * settings.afterAppends());
  }

  /**
   * Whether the grant's holder has been silent for too long.
   *
   * @param boundNanos the limit while other requests wait
   * @param idleNanos the limit otherwise
   */
  boolean isOverdue(long now, long boundNanos, long idleNanos) {
    if (!state.is(Grant.OUT)) {
      return false;
    }
    return now - lastActivityNanos > idleNanos
        || (!deferred.isEmpty()
            && now - Math.max(lastActivityNanos, deferred.sinceNanos()) > boundNanos);
  }

  /** Whether the writer cannot know of a greater committed length than this server does. */
  boolean knowsLength() {
    return !isGranted() || pipeline.isIdle();
  }
}
