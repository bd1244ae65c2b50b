package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.DirectWriteSettings;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.primary.PrimaryState.Grant;
import io.oncefs.common.Position;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Appended;
import io.oncefs.protocol.ChunkReply.Vote;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Append;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Grants the next LSN to a lone writer, which then sends its record to all replicas itself.
 *
 * <p>A granted LSN holds that writer's record or nothing, ever. Nothing else is admitted until the
 * grant is returned. If it is not returned, the chunk is sealed.
 */
final class DirectWrites {
  private static final int WANTED_MAX_TIMES = 64;

  private final DirectWriteSettings terms;
  private final boolean others;
  private final Pipeline pipeline;
  private final DeferredRequests kept;
  private final PrimaryState state;
  private @Nullable WriterId writer;
  private int inARow;

  /** So many in a row are wanted for the next turn. */
  private int wanted;

  /** Appends of the turn that is out. */
  private int made;

  private long answeredNanos;
  private long heardNanos;

  /**
   * @param replicas of the chunk: without others there is no way to save
   * @param kept who waits until the turn is returned
   */
  DirectWrites(
      DirectWriteSettings terms,
      int replicas,
      Pipeline pipeline,
      DeferredRequests kept,
      PrimaryState state) {
    this.terms = terms;
    this.wanted = terms.afterAppends();
    this.others = replicas > 1;
    this.pipeline = pipeline;
    this.kept = kept;
    this.state = state;
  }

  /** Whether the next LSN is a writer's, or was and nobody knows what became of it. */
  boolean isOut() {
    return !state.is(Grant.NONE);
  }

  /** A request is about to be admitted in the usual way. */
  void admits(ChunkRequest request, long now) {
    WriterId of = pipeline.isIdle() && mayTakeTurns(request) ? ((Append) request).writer() : null;
    boolean goesOn =
        of != null && Objects.equals(writer, of) && now - answeredNanos <= terms.withinNanos();
    inARow = goesOn ? inARow + 1 : 0;
    writer = of;
  }

  private static boolean mayTakeTurns(ChunkRequest request) {
    return request instanceof Append append && append.takesTurns() && append.records().size() == 1;
  }

  /**
   * Answers who waited for a batch that is committed now; the one who is to have the turn, with it.
   *
   * @param mayGive whether the chunk goes on, and its replicas vote soon
   */
  void answer(InflightBatch committed, boolean mayGive, long now, Effects effects) {
    answeredNanos = now;
    boolean gives = mayGive && others && inARow >= wanted;
    for (PendingReply each : committed.waiting()) {
      ChunkReply reply = each.reply();
      if (gives && !isOut() && isFree() && reply instanceof Appended appended) {
        state.enter(Grant.OUT);
        made = 0;
        heardNanos = now;
        reply = appended.withTurn(pipeline.committedAt());
      }
      effects.reply(each.to(), reply);
    }
  }

  private boolean isFree() {
    return pipeline.isIdle() && kept.isEmpty();
  }

  /** Whether this is what the writer whose turn it is has sent to the others. */
  boolean isOwn(ChunkRequest request) {
    if (!isOut() || !(request instanceof Append append)) {
      return false;
    }
    Position prepared = append.prepared();
    return prepared != null
        && prepared.lsn() == pipeline.sentEnd().lsn() + 1
        && Objects.equals(writer, append.writer());
  }

  /** What it has sent is on its way to this server's disk. */
  void storing() {
    state.enter(Grant.STORING);
    made++;
  }

  /** The writer learns that it is stored here; it knows itself when it is everywhere. */
  void stored(Position at, boolean serving, long now, Effects effects) {
    state.enter(Grant.OUT);
    heardNanos = now;
    Vote vote = new Vote(at, serving && kept.isEmpty());
    pipeline.votedHere(at.lsn() - 1, now).forEach(each -> effects.reply(each.to(), vote));
  }

  /**
   * The next LSN is this server's again. One that was hardly used has cost more than it saved, as
   * where each append waits for somebody who reads the one before: the next one comes later.
   */
  void returned() {
    state.enter(Grant.NONE);
    inARow = 0;
    wanted =
        made >= wanted
            ? terms.afterAppends()
            : Math.min(2 * wanted, WANTED_MAX_TIMES * terms.afterAppends());
  }

  /**
   * Whether the writer should have said something by now.
   *
   * @param boundNanos what a replica may take
   * @param idleNanos what the writer may take while nobody else waits
   */
  boolean isOverdue(long now, long boundNanos, long idleNanos) {
    if (!state.is(Grant.OUT)) {
      return false;
    }
    return now - heardNanos > idleNanos
        || (!kept.isEmpty() && now - Math.max(heardNanos, kept.sinceNanos()) > boundNanos);
  }

  /** Whether nobody was told of more than is known to be committed here. */
  boolean knowsLength() {
    return !isOut() || pipeline.isIdle();
  }
}
