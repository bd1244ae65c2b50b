package io.oncefs.ops.sim.consume;

import io.oncefs.common.FileId;
import io.oncefs.common.Id128;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.protocol.TransactionStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Follows the consumer's commits in the masters' log, and notices a stale commit: one that
 * continues from a commit that a restore took back.
 */
final class CommitChain {
  /** A transaction of the consumer, and the client that began it. */
  private record Attempt(long sequence, Id128 client) {}

  private final SimCluster cluster;
  private final String output;
  private final Map<Long, Attempt> begun = new HashMap<>();

  private Attempt last = new Attempt(0, new Id128(0, 0));

  private long outputLength;

  /** The sequences above the first and up to the second were taken back. */
  private long restoredSequence;

  private long lostSequence;
  private long restoredOutputLength;

  /** The length of the output before the last stale commit, or -1 if there was none. */
  private long staleOutputLength = -1;

  /**
   * @param output the path of the output whose offsets it follows
   */
  CommitChain(SimCluster cluster, String output) {
    this.cluster = cluster;
    this.output = output;
  }

  void logged(Command command, Outcome outcome) {
    if (command instanceof Command.Change logged
        && outcome.result() instanceof Result.Transaction step
        && step.changed()
        && !outcome.repeated()
        && step.status().name().startsWith("consumer/")) {
      TransactionStatus status = step.status();
      begun.putIfAbsent(
          status.id(), new Attempt(status.sequence(), logged.change().request().client()));
      if (status.state() == TransactionStatus.State.COMMITTED) {
        onCommit(status.id());
        status.parts().forEach(each -> onPart(each.target(), each.offset() + each.length()));
      }
    } else if (command instanceof Command.CommitRound round
        && outcome.result() instanceof Result.Cleared) {
      for (RoundMember member : round.members()) {
        if (begun.containsKey(member.transaction())) {
          onCommit(member.transaction());
          member.parts().forEach(each -> onPart(each.target(), each.offset() + each.length()));
        }
      }
    }
  }

  /**
   * A gap in the sequences proves that a commit is stale. If a rival has filled the gap, the log
   * cannot tell, and the commit counts as stale too.
   */
  private void onCommit(long transaction) {
    Attempt commit = Objects.requireNonNull(begun.get(transaction));
    long previous = commit.sequence() - 1;
    if (restoredSequence < previous
        && previous <= lostSequence
        && !last.equals(new Attempt(previous, commit.client()))) {
      staleOutputLength = outputLength;
    }

    last = commit;
  }

  private void onPart(FileId file, long end) {
    if (cluster.fileAt(output).equals(Optional.of(file))) {
      outputLength = end;
    }
  }

  /** Returns the action that takes back the commits that are logged from now on. */
  Runnable backUp() {
    Attempt kept = last;
    long keptLength = outputLength;
    return () -> {
      lostSequence = last.sequence();
      restoredSequence = kept.sequence();
      restoredOutputLength = keptLength;
      outputLength = keptLength;
      last = kept;
    };
  }

  boolean hasStaleCommit() {
    return staleOutputLength >= 0;
  }

  /** Returns whether an offset of the output was written between the restore and a stale commit. */
  boolean isOverlookedByStaleCommit(long offset) {
    return restoredOutputLength <= offset && offset < staleOutputLength;
  }
}
