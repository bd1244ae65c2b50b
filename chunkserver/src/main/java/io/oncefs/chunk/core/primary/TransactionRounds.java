package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.common.Checks;
import io.oncefs.common.Limits;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.PrepareParts;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.TransactionBatch;

/**
 * Takes part in the masters' rounds of small transactions, for one chunk.
 *
 * <p>A round's parts are stored as one undecided batch, and nothing is admitted after it. Once all
 * replicas have it, this class votes. From then on the masters may have committed it, and a reader
 * may have seen another part, so the primary reports no length. The batch ends with the masters'
 * commit or with a seal, which keeps it only if that commit is in the log.
 */
final class TransactionRounds {
  private final Pipeline pipeline;

  /** The LSN that follows the last committed round, or 0 if there is none. */
  private long decidedLsn;

  /** How much longer than usual the decision of the current round may take. */
  private long graceNanos;

  /**
   * The size of the parts that did not fit, if the smallest chunk cannot hold them; otherwise 0.
   */
  private int waitingBytes;

  TransactionRounds(Pipeline pipeline) {
    this.pipeline = pipeline;
  }

  /** Whether the request must wait for the decision of the current round. */
  boolean defers(ChunkRequest request) {
    return pipeline.hasUndecided() && !(request instanceof PrepareParts);
  }

  /** Adds the undecided batch. The request is answered by {@link #vote}. */
  AdmissionResult admit(ChunkDescription chunk, PrepareParts parts, long now) {
    if (pipeline.hasUndecided() || parts.decidedLsn() != decidedLsn) {
      // The request is a late copy, or another leader has left a round behind.
      return AdmissionResult.now(
          new Refused(
              Refused.Code.UNEXPECTED_LSN,
              decidedLsn,
              chunk.chunk() + " has a later round of transactions"));
    }
    Checks.invariant(parts.pushed().isEmpty(), "the pushed parts of %s were not joined", chunk);
    int length = parts.bytes().length();
    if (parts.bytes().crc32c() != parts.crc32c()) {
      return AdmissionResult.now(Refusals.damaged(0));
    }
    Refused notTail = Refusals.notTail(chunk.chunk());
    if (pipeline.isFull(chunk, length)) {
      waitingBytes = length > Limits.ROUND_BYTES_PER_FILE_MAX ? length : 0;
      return new AdmissionResult(notTail, AdmissionResult.NOTHING, true);
    }
    graceNanos = parts.graceMillis() * 1_000_000L;
    IdempotencyRecord record =
        TransactionBatch.record(
            pipeline.lastLsn() + 1,
            chunk.start() + pipeline.admittedLength(),
            length,
            parts.crc32c());
    return AdmissionResult.after(pipeline.addUndecided(record, parts.bytes(), now), notTail);
  }

  /** Sends the vote, if all replicas have the undecided batch and it was not sent before. */
  void vote(long now, Effects effects) {
    InflightBatch batch = pipeline.votedUndecided();
    if (batch != null) {
      batch.markVoted(batch.votedNanos(now));
      batch
          .takeWaiting()
          .forEach(each -> effects.reply(each.to(), new ChunkReply.Vote(batch.after())));
    }
  }

  /** Lets the undecided batch commit if it ends at this LSN, and returns whether it does. */
  boolean onCommitted(long lsn) {
    InflightBatch batch = pipeline.votedUndecided();
    if (batch == null || batch.after().lsn() != lsn) {
      return false;
    }
    pipeline.decide();
    decidedLsn = lsn;
    return true;
  }

  /** Whether the masters cannot have committed more than this server knows. */
  boolean knowsLength() {
    return pipeline.votedUndecided() == null;
  }

  /** Whether the decision has been due for longer than this. */
  boolean isOverdue(long now, long timeoutNanos) {
    InflightBatch batch = pipeline.votedUndecided();
    return batch != null && now - batch.votedNanos(now) > timeoutNanos + graceNanos;
  }

  int waitingBytes() {
    return waitingBytes;
  }
}
