package io.oncefs.ops.sim.consume;

import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.protocol.TransactionStatus;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Arranges the hardest case of a restore. The process whose last commit was lost waits until its
 * rival has committed the same sequence again, and only then tries to continue.
 */
final class StaleCommitRace {
  /** The stale process gets several turns, so that it also has records to commit. */
  private static final int STALE_TURNS = 4;

  /** What a process does in its next turn. */
  enum Turn {
    ORDINARY,
    WAIT,
    COMMIT
  }

  /** The sequences of the consumer's transactions, by their ids. */
  private final Map<Long, Long> begun = new HashMap<>();

  /** The last committed sequence in the masters' log. */
  private long sequence;

  private long lostSequence;
  private @Nullable Copier lastWinner;

  /** Set from a restore that loses commits until the race is over. */
  private @Nullable Copier stale;

  private int staleTurns;

  void logged(Command command, Outcome outcome) {
    if (outcome.result() instanceof Result.Transaction step
        && step.changed()
        && !outcome.repeated()
        && step.status().name().startsWith("consumer/")) {
      begun.put(step.status().id(), step.status().sequence());
      sequence =
          step.status().state() == TransactionStatus.State.COMMITTED
              ? step.status().sequence()
              : sequence;
    } else if (command instanceof Command.CommitRound round
        && outcome.result() instanceof Result.Cleared) {
      round.members().forEach(each -> sequence = begun.getOrDefault(each.transaction(), sequence));
    }
  }

  void onWon(Copier process) {
    lastWinner = process;
  }

  /** Returns the action that takes back the commits that are logged from now on. */
  Runnable backUp() {
    long kept = sequence;
    return () -> {
      lostSequence = sequence;
      stale = kept < sequence ? lastWinner : null;
      sequence = kept;
    };
  }

  Turn turnOf(Copier process) {
    if (stale == null || staleTurns == STALE_TURNS) {
      return Turn.ORDINARY;
    } else if (!process.equals(stale)) {
      return sequence < lostSequence ? Turn.COMMIT : Turn.WAIT;
    } else if (sequence < lostSequence) {
      return Turn.WAIT;
    }
    staleTurns++;
    return Turn.COMMIT;
  }
}
