package io.oncefs.client.core;

import io.oncefs.common.Checks;
import io.oncefs.common.ClusterId;
import io.oncefs.common.IdGaps;
import io.oncefs.common.Limits;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what the masters have acknowledged to one client for one transaction name, and decides
 * whether a sequence may follow it. The masters accept any higher sequence, so a producer would
 * otherwise skip the transactions that a restore or a failover has taken back.
 *
 * <pre>
 * state     holds                   admits
 * current   lostTo &lt;= reached       every sequence
 * behind    0 &lt;= reached &lt; lostTo   sequences up to reached + 1
 * replaced  reached == REPLACED     none, until the producer has read the last sequence
 * </pre>
 */
public final class NameHistory {
  /** Another producer has committed the lost sequences, or later ones. */
  private static final long REPLACED = -1;

  /**
   * A transaction that was reported as prepared or committed.
   *
   * @param id 0 if only the sequence is known
   * @param keptToMillis a wall-clock time until which the masters surely keep it under its id
   * @param cluster the cluster that reported it; null if unknown
   */
  public record Acknowledged(
      long id, long sequence, long keptToMillis, @Nullable ClusterId cluster) {
    public static final Acknowledged NONE = ofSequence(0);

    public static Acknowledged ofSequence(long sequence) {
      return new Acknowledged(0, sequence, 0, null);
    }

    public static Acknowledged of(TransactionStatus status, @Nullable ClusterId cluster) {
      // A commit that a mirror has copied has no timeout, and its id names no transaction.
      boolean mirrored = status.deadlineMillis() == status.createdMillis();
      // These are halves of the masters' retentions, which leaves room for clocks that differ.
      long keptMillis =
          status.state() == State.PREPARED
              ? Limits.TRANSACTION_TIMEOUT_MILLIS_MAX
              : Limits.REQUEST_RETENTION_MILLIS / 2;
      return new Acknowledged(
          mirrored ? 0 : status.id(),
          status.sequence(),
          status.createdMillis() + keptMillis,
          cluster);
    }

    /** Returns whether a name with this last commit cannot have this commit. */
    public boolean isContradictedBy(Acknowledged last) {
      return last.sequence < sequence
          || (last.sequence == sequence && id != 0 && last.id != 0 && last.id != id);
    }

    /** Returns whether the masters must find it by its id, unless they have lost it. */
    public boolean isKeptBy(ClusterId asked, long nowMillis) {
      return id != 0 && asked.equals(cluster) && nowMillis < keptToMillis;
    }
  }

  /** The highest commit that is not known to be lost. */
  private Acknowledged committed;

  /** The highest prepared transaction. It is {@code NONE}, or above {@link #committed}. */
  private Acknowledged prepared = Acknowledged.NONE;

  /** An id that was issued by masters that have both of them; 0 if none is known. */
  private long verifiedId;

  /** Every sequence above this one was acknowledged, up to the highest that ever was. */
  private long consecutiveAfter;

  /** The highest sequence that was taken back and has to run again; 0 if there is none. */
  private long lostTo;

  /** The highest sequence that has survived the last loss, or has been begun since. */
  private long reached;

  /** Starts after a sequence that the producer knows to be committed, or after 0. */
  public NameHistory(long sequence) {
    this.committed = Acknowledged.ofSequence(sequence);
    this.consecutiveAfter = sequence;
  }

  public Acknowledged committed() {
    return committed;
  }

  public Acknowledged prepared() {
    return prepared;
  }

  private long highest() {
    return Math.max(committed.sequence(), prepared.sequence());
  }

  /** Returns whether the answer to a begin leaves it open that something was taken back. */
  public boolean needsCheck(TransactionStatus begun) {
    if (begun.state() == State.COMMITTED && prepared.equals(Acknowledged.NONE)) {
      return committed.id() != 0 && committed.id() != begun.id();
    }
    // Only an open transaction has a new id. Any other may be from before a restore.
    boolean sameMasters =
        begun.state() == State.OPEN
            && begun.id() > verifiedId
            && IdGaps.areClose(verifiedId, begun.id());
    return highest() > 0 && !sameMasters;
  }

  /** Notes that an acknowledged transaction is gone, and which commit is now the name's last. */
  public void onLost(Acknowledged lost, Acknowledged last) {
    lostTo = Math.max(Math.max(lostTo, lost.sequence()), highest());
    reached = last.sequence() < lost.sequence() ? last.sequence() : REPLACED;
    committed = last;
    prepared = Acknowledged.NONE;
    verifiedId = 0;
    Checks.invariant(reached < lostTo, "a loss leaves the producer behind");
  }

  /** Returns why a sequence must not run, or null if it may. */
  public @Nullable Failure refusal(String name, long sequence) {
    if (lostTo <= reached || sequence <= reached + 1) {
      return null;
    }
    long last = Math.max(reached, committed.sequence());
    return Failure.of(
            Failure.Kind.ROLLED_BACK,
            "sequence "
                + sequence
                + " of "
                + name
                + " is refused, because a restore or a failover "
                + (reached == REPLACED ? "may have" : "has")
                + " taken back transactions up to sequence "
                + lostTo
                + (reached == REPLACED ? ", and another producer has committed since" : "")
                + "; read the name's last sequence, and rewind the producer to continue after "
                + last,
            last)
        .because(reached == REPLACED ? Reason.Plain.COMMITS_REPLACED : Reason.Plain.NONE);
  }

  /** Notes a begin that was checked if it needed that, and has no {@link #refusal}. */
  public void onBegun(TransactionStatus begun) {
    // The masters now know the sequence, so it is never a duplicate unless it commits.
    reached = Math.max(reached, begun.sequence());
    if (begun.state() == State.OPEN) {
      verifiedId = begun.id();
    }
  }

  public void onPrepared(Acknowledged transaction) {
    if (transaction.sequence() > committed.sequence()
        && transaction.sequence() >= prepared.sequence()) {
      advanceTo(transaction);
      prepared = transaction;
    }
  }

  public void onCommitted(Acknowledged commit) {
    if (commit.sequence() > committed.sequence()
        || (commit.sequence() == committed.sequence() && commit.id() != 0)) {
      advanceTo(commit);
      committed = commit;
      if (prepared.sequence() <= commit.sequence()) {
        prepared = Acknowledged.NONE;
      }
    }
  }

  /** Notes a begin that the masters have refused because this later sequence is committed. */
  public void onOvertaken(long last) {
    onCommitted(Acknowledged.ofSequence(last));
    reached = Math.max(reached, last);
  }

  private void advanceTo(Acknowledged next) {
    if (next.sequence() > Math.max(highest(), lostTo) + 1) {
      consecutiveAfter = next.sequence();
    }
    if (!IdGaps.areClose(verifiedId, next.id())) {
      verifiedId = 0;
    }
  }

  /**
   * Notes that the producer has read the name's last commit, after which it may continue. If the
   * lost sequences had gaps, the next one is unknown, so any is admitted.
   *
   * @param before the value of {@link #committed} when the read was sent
   */
  public void onLastRead(Acknowledged before, Acknowledged last) {
    if (before.equals(committed) && last.sequence() < before.sequence()) {
      onLost(before, last);
    }
    onCommitted(last);
    reached = Math.max(reached, last.sequence());
    if (last.sequence() < consecutiveAfter) {
      lostTo = 0;
    }
  }
}
