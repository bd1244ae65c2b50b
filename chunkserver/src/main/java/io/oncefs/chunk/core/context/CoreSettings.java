package io.oncefs.chunk.core.context;

import static io.oncefs.common.Checks.argument;

import io.oncefs.chunk.core.writers.WriterExpiry;
import io.oncefs.common.config.VoteTimeouts;

/**
 * The timeouts and limits of a primary.
 *
 * @param pipelineDepth how many batches of one chunk may be in flight
 * @param commitNoticeNanos the delay before a commit is announced, if no prepare has carried it
 * @param votes the bounds of the vote timeout
 * @param sealWaitNanos how long requests are held while a seal is being decided
 * @param retireNanos how long after the seal the primary keeps the writer table, and the other
 *     replicas its age
 * @param writerExpiry when anonymous writers are evicted
 * @param tables the memory limits of writer tables
 * @param directWrites when a writer is granted the next LSN
 */
public record CoreSettings(
    int pipelineDepth,
    long commitNoticeNanos,
    VoteTimeouts votes,
    long sealWaitNanos,
    long retireNanos,
    WriterExpiry writerExpiry,
    WriterTableLimits tables,
    DirectWriteSettings directWrites) {
  private static final long MILLISECOND = 1_000_000;

  public static final CoreSettings DEFAULT =
      new CoreSettings(
          4,
          3 * MILLISECOND,
          VoteTimeouts.DEFAULT,
          2_000 * MILLISECOND,
          10_000 * MILLISECOND,
          WriterExpiry.DEFAULT,
          WriterTableLimits.DEFAULT,
          DirectWriteSettings.DEFAULT);

  public CoreSettings {
    argument(pipelineDepth >= 1, "the pipeline depth must be at least 1");
    argument(
        commitNoticeNanos > 0 && sealWaitNanos > 0 && retireNanos > 0, "durations are positive");
  }

  /** Returns the time allowed for committing batch 0, and for looking up an unknown chunk. */
  public long startNanos() {
    return votes.maxNanos();
  }

  public CoreSettings withVotes(VoteTimeouts timeouts) {
    return new CoreSettings(
        pipelineDepth,
        commitNoticeNanos,
        timeouts,
        sealWaitNanos,
        retireNanos,
        writerExpiry,
        tables,
        directWrites);
  }

  public CoreSettings withPipelineDepth(int depth) {
    return new CoreSettings(
        depth,
        commitNoticeNanos,
        votes,
        sealWaitNanos,
        retireNanos,
        writerExpiry,
        tables,
        directWrites);
  }

  public CoreSettings withCommitNotice(long nanos) {
    return new CoreSettings(
        pipelineDepth,
        nanos,
        votes,
        sealWaitNanos,
        retireNanos,
        writerExpiry,
        tables,
        directWrites);
  }

  public CoreSettings withTables(WriterTableLimits limits) {
    return new CoreSettings(
        pipelineDepth,
        commitNoticeNanos,
        votes,
        sealWaitNanos,
        retireNanos,
        writerExpiry,
        limits,
        directWrites);
  }

  public CoreSettings withWriterExpiry(WriterExpiry expiry) {
    return new CoreSettings(
        pipelineDepth,
        commitNoticeNanos,
        votes,
        sealWaitNanos,
        retireNanos,
        expiry,
        tables,
        directWrites);
  }

  public CoreSettings withDirectWrites(DirectWriteSettings changed) {
    return new CoreSettings(
        pipelineDepth,
        commitNoticeNanos,
        votes,
        sealWaitNanos,
        retireNanos,
        writerExpiry,
        tables,
        changed);
  }
}
