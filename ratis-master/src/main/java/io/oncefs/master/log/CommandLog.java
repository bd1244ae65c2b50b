package io.oncefs.master.log;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Replicates commands to a majority of the masters, and applies them in the same order on each.
 *
 * <p>No call blocks. Futures complete on a thread that holds no lock, so a callback may call the
 * log again, but must not do long work. Futures fail with an unwrapped {@link LogException}.
 */
public interface CommandLog extends AutoCloseable {
  /** Says which commands get room first while the log is overloaded. */
  enum Priority {
    /** A client's command, which is refused while the queue is three quarters full. */
    CLIENT,
    /** A command with which the servers maintain the cluster. It may fill the queue. */
    SERVER,
    /**
     * A seal, which is never refused for lack of room and overtakes the others. Each open chunk has
     * at most one pending, which bounds them.
     */
    SEAL
  }

  /**
   * Logs a command, and completes with the result of {@link CommandApplier#apply} once a majority
   * holds the command and this node has applied it. The log does not detect duplicates, so a
   * command that may be retried must carry a request id.
   *
   * <p>Fails with {@link NotLeader} or {@link LogUnavailable} if the command was certainly not
   * logged, with {@link SubmitOutcomeUnknown} if it may have been, or with {@link CommandTooLarge}.
   */
  CompletableFuture<byte[]> submit(byte[] command);

  /**
   * Like {@link #submit(byte[])}, whose priority is {@code SERVER}. A log without a queue ignores
   * the other arguments.
   *
   * @param callers how many clients wait for the result, and are expected to submit again
   */
  default CompletableFuture<byte[]> submit(byte[] command, Priority priority, int callers) {
    return submit(command);
  }

  /**
   * Completes when the tables of this node hold everything that was committed, by any leader,
   * before the call was made. Any node may be asked. Fails with {@link NotLeader} or {@link
   * LogUnavailable}.
   */
  CompletableFuture<Void> linearize();

  /**
   * Does the local half of {@link #linearize}, without blocking and on any thread. The tables hold
   * everything that was committed before this call, unless a leader of a later term had been
   * elected by then. The caller must exclude that by checking that a majority of the voters is in
   * no later term.
   *
   * @return null if this node does not lead, has not applied all that it knows to be committed, or
   *     the voters are being changed
   */
  @Nullable LeaderInfo leaderInfo();

  /**
   * Reads an entry that this node has applied. It may block, and is thread-safe.
   *
   * @return null if the log no longer has the entry
   */
  default @Nullable AppliedEntry read(long index) throws IOException {
    return null;
  }

  /** Returns this node's local view of the log, without waiting for another node. */
  LogStatus status();

  /** Returns the status that this node reports to other masters. Thread-safe and non-blocking. */
  PeerStatus peerStatus();

  /** Whether this node leads and has applied everything that earlier leaders logged. */
  boolean isReadyLeader();

  /**
   * Whether this node's disk has enough free space to lead. A leader without it refuses commands as
   * unavailable.
   */
  boolean hasRoom();

  /**
   * Calls the listener on each later change of leadership, in order and one call at a time. If this
   * node is already a ready leader, the listener is notified of that first.
   */
  void listen(LeadershipListener listener);

  @Override
  void close();
}
