package io.oncefs.client.core;

import io.oncefs.client.core.WriterEffect.ReturnTurn;
import io.oncefs.client.core.WriterEffect.Send;
import io.oncefs.client.core.WriterEffect.SendPrepare;
import io.oncefs.common.Position;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.AppendOutcome;
import io.oncefs.protocol.ChunkReply.Vote;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.IdempotencyRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the client's side of a direct write. While the primary grants this writer the next LSN, a
 * lone append goes to all replicas at once, and commits when each has voted. That saves a round
 * trip.
 *
 * <pre>
 * NONE      the primary places appends
 *    | an answer leaves the next LSN to this writer
 * IDLE      one small append may be sent; returned when another kind comes, or none for a while
 *    | sent to all                   ^ all have voted, and the next LSN is left to it, too
 * SENT      nothing else is sent  ---+
 *    | a replica refuses, or says nothing: the primary has to seal the chunk
 * NONE
 * </pre>
 */
final class DirectWrite<T> {
  /** Nobody else can append, and readers do not hear of the last append, while it is kept. */
  static final long IDLE_NANOS = 2_000_000;

  /** What the others have for their votes once the primary has voted. */
  static final long VOTE_NANOS = 200_000_000;

  /** For a vote that may have come and was not read yet, after this process stood still. */
  private static final long GRACE_NANOS = 20_000_000;

  /** After a replica did not vote, which may be out of reach from here: doubled each time. */
  private static final long REST_NANOS_MIN = 1_000_000_000L;

  private static final long REST_NANOS_MAX = 600_000_000_000L;

  /** What is larger gains nothing: its bytes take longer than the way. */
  private static final int RECORD_BYTES_MAX = 32 << 10;

  private static final long NOTHING = 0;

  private final List<WriterEffect<T>> effects;
  private @Nullable ChunkDescription chunk;
  private long sentBefore;
  private boolean mine;

  /** Where the next batch goes, or the one under way. */
  private Position at = Position.ZERO;

  private long sinceNanos;
  private long underWay = NOTHING;
  private Position after = Position.ZERO;
  private @Nullable AppendOutcome outcome;
  private long missing;
  private boolean again;
  private boolean late;
  private long restNanos;
  private long restSinceNanos;

  DirectWrite(List<WriterEffect<T>> effects) {
    this.effects = effects;
  }

  /**
   * Another chunk is the tail. Nobody waits for the one before any more.
   *
   * @param lastNumber of the requests sent so far: no answer to them is about this chunk
   */
  void enter(ChunkDescription tail, long lastNumber) {
    chunk = tail;
    sentBefore = lastNumber;
    mine = false;
    underWay = NOTHING;
  }

  /** Whether this writer would take one now. */
  boolean isWanted(long nowNanos) {
    return restNanos == 0 || nowNanos - restSinceNanos >= restNanos;
  }

  /** The answer to a request leaves the next LSN to this writer. */
  void given(long number, Position next, long nowNanos) {
    if (number > sentBefore) {
      mine = true;
      at = next;
      sinceNanos = nowNanos;
    }
  }

  boolean isUnderWay() {
    return underWay != NOTHING;
  }

  boolean isUnderWay(long number) {
    return underWay != NOTHING && underWay == number;
  }

  /**
   * Sends a request; to all replicas if it is this writer's turn and the request is one for it.
   *
   * @param nextAlone whether no primary could refuse it: replicas store what they are sent, and a
   *     seal may keep it, whatever the primary would have said
   */
  void send(
      SentRequest<T> request,
      boolean nextAlone,
      Append append,
      Destination primary,
      long timeoutNanos) {
    ChunkDescription to = chunk;
    AppendRecord record = append.records().get(0);
    if (!mine
        || to == null
        || !nextAlone
        || record.ifLength() != AppendRecord.ANY_LENGTH
        || record.bytes().length() > RECORD_BYTES_MAX) {
      end();
      effects.add(new Send<>(request.number(), primary, append, timeoutNanos));
      return;
    }
    long offset = to.start() + at.length();
    IdempotencyRecord stored =
        IdempotencyRecord.ofAppend(
            append.writer(),
            append.epoch(),
            append.previousSequence(),
            record,
            append.ackedThrough(),
            offset);
    Batch batch = new Batch(List.of(stored), record.bytes());
    after = batch.after(at);
    underWay = request.number();
    outcome =
        new AppendOutcome(
            AppendOutcome.Kind.COMMITTED, record.sequence(), offset, record.bytes().length());
    missing = (1L << to.replicas().size()) - 1;
    again = false;
    late = false;
    effects.add(new Send<>(underWay, primary, append.preparedTo(after), timeoutNanos));
    Prepare prepare = new Prepare(to.chunk(), at, batch, after, at.lsn());
    for (int i = 1; i < to.replicas().size(); i++) {
      Destination replica = to.replicas().get(i).destination();
      effects.add(new SendPrepare<>(underWay, i, replica, prepare, timeoutNanos));
    }
  }

  /**
   * What a replica says to the append under way.
   *
   * @param replica its place in the chunk's description; 0 is the primary
   * @return whether that is a vote for it
   */
  boolean vote(int replica, ChunkReply reply, long nowNanos) {
    if (!(reply instanceof Vote vote) || !vote.prepared().equals(after)) {
      return false;
    }
    missing &= ~(1L << replica);
    if (replica == 0) {
      again = vote.turn();
      sinceNanos = nowNanos;
    }
    return true;
  }

  /** What has become of the append under way, if all replicas have voted for it. */
  @Nullable AppendOutcome takeCommitted(long nowNanos) {
    if (underWay == NOTHING || missing != 0) {
      return null;
    }
    underWay = NOTHING;
    at = after;
    sinceNanos = nowNanos;
    restNanos = 0;
    if (!again) {
      end();
    }
    return outcome;
  }

  /** The next LSN is the primary's again; if something is under way, the chunk has to be sealed. */
  void end() {
    ChunkDescription of = chunk;
    if (mine && of != null) {
      boolean everywhere = underWay == NOTHING;
      if (!everywhere) {
        restNanos = Math.min(REST_NANOS_MAX, Math.max(REST_NANOS_MIN, 2 * restNanos));
        restSinceNanos = sinceNanos;
      }
      effects.add(
          new ReturnTurn<>(
              of.primary().destination(),
              new ChunkRequest.ReturnTurn(of.chunk(), everywhere ? at : after, everywhere)));
    }
    mine = false;
    underWay = NOTHING;
  }

  /** Whether a replica has kept the others waiting for too long; asked again a little later. */
  boolean isOverdue(long nowNanos) {
    if (underWay == NOTHING || wakeNanos() > nowNanos) {
      return false;
    }
    if (late) {
      return true;
    }
    late = true;
    sinceNanos = nowNanos - VOTE_NANOS + GRACE_NANOS;
    return false;
  }

  /** Whether it was not used for too long. */
  boolean isIdle(long nowNanos) {
    return mine && underWay == NOTHING && wakeNanos() <= nowNanos;
  }

  /** When one of both becomes true by itself. */
  long wakeNanos() {
    if (!mine) {
      return Long.MAX_VALUE;
    }
    if (underWay == NOTHING) {
      return sinceNanos + IDLE_NANOS;
    }
    boolean primaryHasVoted = (missing & 1) == 0;
    return primaryHasVoted ? sinceNanos + VOTE_NANOS : Long.MAX_VALUE;
  }
}
