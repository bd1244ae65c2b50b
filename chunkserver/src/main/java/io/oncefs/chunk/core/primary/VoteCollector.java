package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.effect.AwaitedReply;
import io.oncefs.chunk.core.replica.Replica;
import io.oncefs.common.Position;
import io.oncefs.common.config.VoteTimeouts;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Collects the replicas' votes. It commits a batch when all have voted, and detects a replica that
 * is overdue.
 */
final class VoteCollector {
  /** The primary's own replica. Its latency says nothing about the others. */
  private static final int SELF = 0;

  private final ServerContext context;
  private final Replica localReplica;
  private final Pipeline pipeline;
  private final VoteTimeout timeout;

  VoteCollector(ServerContext context, Replica localReplica, Pipeline pipeline) {
    this.context = context;
    this.localReplica = localReplica;
    this.pipeline = pipeline;
    this.timeout = new VoteTimeout(context.settings());
  }

  /**
   * Records a replica's vote.
   *
   * @return false if the vote is for a batch that was never sent, or has another digest
   */
  boolean vote(AwaitedReply.VoteOf awaited, Position prepared, long now) {
    long sent = pipeline.sentNanos(awaited.lsn(), now);
    if (!pipeline.vote(awaited.replica(), prepared, now)) {
      return false;
    }
    if (awaited.replica() != SELF) {
      timeout.recordLatency(now - sent);
    }
    return true;
  }

  /** Whether a vote has been due for too long. */
  boolean isOverdue(long now) {
    OptionalLong since = pipeline.voteDueSince();
    return since.isPresent() && now - since.getAsLong() > timeoutNanos();
  }

  /** Returns the interval between checks for overdue votes. */
  long checkIntervalNanos() {
    return timeoutNanos() / 4;
  }

  /** Whether votes are fast enough for direct writes, whose writer uses the default timeout. */
  boolean isQuick() {
    return timeout.nanos(0) <= VoteTimeouts.DEFAULT.minNanos();
  }

  /** Returns the current vote timeout. */
  long timeoutNanos() {
    return timeout.nanos(pipeline.sentBytes());
  }

  /** Commits and returns the next batch that all replicas have voted for, or returns null. */
  @Nullable InflightBatch commitNext(long now) {
    InflightBatch batch = pipeline.takeCommitted();
    if (batch == null) {
      return null;
    }
    localReplica.commit(batch.lsn() + 1);
    context
        .meter()
        .batchCommitted(
            batch.records(),
            batch.bytes(),
            batch.sentNanos() - batch.admittedNanos(),
            batch.votedNanos(now) - batch.sentNanos());
    return batch;
  }
}
