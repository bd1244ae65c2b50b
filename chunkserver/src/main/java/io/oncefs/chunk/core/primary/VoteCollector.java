package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.effect.AwaitedReply;
import io.oncefs.chunk.core.replica.Replica;
import io.oncefs.common.Position;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Collects the replicas' votes. It commits a batch when all have voted, and detects a replica that
 * is overdue.
 */
final class VoteCollector {
  /** The primary's own replica: that it is slow says nothing of the others. */
  private static final int SELF = 0;

  private final ServerContext standing;
  private final Replica own;
  private final Pipeline pipeline;
  private final VoteTimeout clock;

  VoteCollector(ServerContext standing, Replica own, Pipeline pipeline) {
    this.standing = standing;
    this.own = own;
    this.pipeline = pipeline;
    this.clock = new VoteTimeout(standing.settings());
  }

  /**
   * A replica has voted.
   *
   * @return false if it claims what was never sent, or another digest
   */
  boolean vote(AwaitedReply.VoteOf of, Position prepared, long now) {
    long sent = pipeline.sentNanos(of.lsn(), now);
    if (!pipeline.vote(of.replica(), prepared, now)) {
      return false;
    }
    if (of.replica() != SELF) {
      clock.voteTook(now - sent);
    }
    return true;
  }

  /** Whether a vote has been due for too long. */
  boolean isOverdue(long now) {
    OptionalLong since = pipeline.voteDueSince();
    return since.isPresent() && now - since.getAsLong() > boundNanos();
  }

  /** After what time to look again whether one is. */
  long lookNanos() {
    return boundNanos() / 4;
  }

  /** Whether votes come so soon that a writer, who does not know what is usual, can judge them. */
  boolean isQuick() {
    return clock.boundNanos(0) <= standing.settings().silenceMinNanos();
  }

  /** What a vote may take. */
  long boundNanos() {
    return clock.boundNanos(pipeline.sentBytes());
  }

  /** Commits the next batch that all have voted for; null if there is none. */
  @Nullable InflightBatch commitNext(long now) {
    InflightBatch round = pipeline.takeCommitted();
    if (round == null) {
      return null;
    }
    own.commit(round.lsn() + 1);
    standing
        .meter()
        .batchCommitted(
            round.records(),
            round.bytes(),
            round.sentNanos() - round.admittedNanos(),
            round.votedNanos(now) - round.sentNanos());
    return round;
  }
}
