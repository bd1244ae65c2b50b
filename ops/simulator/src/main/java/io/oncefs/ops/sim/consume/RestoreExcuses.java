package io.oncefs.ops.sim.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.ops.sim.actor.LostAndFound;
import io.oncefs.ops.sim.coverage.Excuse;

/**
 * Decides whether a restore explains a record that is not in the outputs exactly once. Each method
 * counts the excuse that it grants.
 */
final class RestoreExcuses {
  private final ConsumerWorkload workload;
  private final CommitChain commits;
  private LostAndFound lostAndFound = LostAndFound.EMPTY;

  RestoreExcuses(ConsumerWorkload workload, CommitChain commits) {
    this.workload = workload;
    this.commits = commits;
  }

  void onSalvaged(LostAndFound found) {
    lostAndFound = found;
  }

  /**
   * @param line a part of the output's line that identifies the record
   */
  boolean excuseSkipped(String line) {
    boolean explained = commits.hasStaleCommit() && lostAndFound.contains(line.getBytes(UTF_8));
    if (explained) {
      workload.excuseKnownDefect(
          Excuse.KNOWN_DEFECT_CONSUMER_SKIPS,
          "the consumer skipped '" + line.strip() + "', whose commit a restore took back");
    }
    return explained;
  }

  /**
   * @param earlierOffset where the first output has the earlier copy
   */
  boolean excuseDoubled(Records.Copied record, long earlierOffset) {
    // Salvaged bytes get a new revision, so a consumer that had read them reports them as cut off.
    if (workload.cluster.rollback.hasHappened()
        && workload.source().losses().wasRewound(workload.logOf(record.label()), record.offset())) {
      workload.checks().excuse(Excuse.REWOUND_AFTER_RESTORE);
      return true;
    }
    boolean explained = commits.isOverlookedByStaleCommit(earlierOffset);
    if (explained) {
      workload.excuseKnownDefect(
          Excuse.KNOWN_DEFECT_CONSUMER_SKIPS,
          "the consumer doubled "
              + record
              + " by continuing from a commit that a restore took back");
    }
    return explained;
  }

  /** Excuses an acknowledged record of a deleted input, which the restore may have taken away. */
  boolean excuseMissing(String label) {
    if (lostAndFound.contains(workload.records.encode(label))) {
      workload.checks().excuse(Excuse.INPUT_ROLLED_BACK);
      return true;
    }
    return excuseSkipped(" " + label + "\n");
  }

  /** Excuses a record that the operator skipped as trimmed, and that the restore brought back. */
  boolean excuseTrimmed(String log, long offset) {
    boolean explained =
        workload.cluster.rollback.hasHappened()
            && workload.source().losses().wasTrimmed(log, offset);
    if (explained) {
      workload.checks().excuse(Excuse.TRIM_ROLLED_BACK);
    }
    return explained;
  }
}
