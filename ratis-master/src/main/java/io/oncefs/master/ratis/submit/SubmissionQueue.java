package io.oncefs.master.ratis.submit;

import io.oncefs.master.log.CommandLog.Priority;
import io.oncefs.master.log.LogException;
import io.oncefs.master.log.LogUnavailable;
import io.oncefs.master.log.SubmitOutcomeUnknown;
import io.oncefs.master.ratis.submit.Submission.Waiting;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues this node's unanswered commands, and batches them into log entries (group commit).
 * Commands that arrive while an entry is in flight go into the next entry together. An entry costs
 * every master the same messages, thread handoffs and syncs, whether it holds one command or a
 * hundred.
 *
 * <p>A caller that gets a reply usually submits again soon. So the next entry waits for as many
 * callers as there were before, but at most for 1/{@link #LINGER_DIVISOR} of the time that the last
 * entry took. Without this wait, synchronous callers split into two groups that alternate. A seal
 * ends the wait.
 *
 * <p>Ratis throws the same exception for an entry that it refused and for one that it logged and
 * then lost track of. The queue records each append to tell the two apart.
 */
public final class SubmissionQueue {
  private static final int COMMANDS_PER_ENTRY_MAX = 128;
  private static final int LINGER_DIVISOR = 2;
  private static final long LINGER_NANOS_MAX = 5_000_000L;

  private final int entryBytesMax;
  private final int commandsMax;
  private final long bytesMax;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private final Queue<Waiting> seals = new ArrayDeque<>();
  private @Nullable Submission inFlight;
  private long bytes;
  private long sentNanos;

  /** How many more callers the next entry waits for, until {@link #lingerUntilNanos}. */
  private int missingCallers;

  private long lingerUntilNanos;
  private boolean abandoned;

  /**
   * @param entryBytesMax the size limit of a batch; a single command may be larger
   * @param commandsMax the most commands that are queued or in flight; further ones are refused as
   *     unavailable, as their {@link Priority} says
   * @param bytesMax the size limit of those commands together
   */
  public SubmissionQueue(int entryBytesMax, int commandsMax, long bytesMax) {
    this.entryBytesMax = entryBytesMax;
    this.commandsMax = commandsMax;
    this.bytesMax = bytesMax;
  }

  /** Queues a command. {@link #next} decides when it is sent. */
  public CompletableFuture<byte[]> add(byte[] command, Priority priority) {
    return add(command, priority, 1);
  }

  /** Queues a command whose result several callers wait for. */
  public CompletableFuture<byte[]> add(byte[] command, Priority priority, int callers) {
    synchronized (this) {
      String refusal = refusal(command, priority);
      if (refusal == null) {
        Waiting taken = new Waiting(command.clone(), callers);
        missingCallers = Math.max(0, missingCallers - callers);
        (priority == Priority.SEAL ? seals : waiting).add(taken);
        bytes += command.length;
        return taken.answer();
      }
      return CompletableFuture.failedFuture(new LogUnavailable(refusal, null));
    }
  }

  private @Nullable String refusal(byte[] command, Priority priority) {
    if (abandoned) {
      return "the log is closed";
    } else if (priority == Priority.SEAL) {
      return null;
    }
    int reserve = priority == Priority.CLIENT ? 1 : 0;
    // The reserve must not exclude the largest command from an empty queue.
    boolean full =
        count() >= commandsMax - reserve * (commandsMax / 4)
            || bytes + command.length > bytesMax - (bytes == 0 ? 0 : reserve * (bytesMax / 4));
    return full
        ? "the leader is overloaded: " + count() + " changes are waiting for its log"
        : null;
  }

  private @Nullable Waiting peek() {
    return seals.isEmpty() ? waiting.peek() : seals.peek();
  }

  private int unsent() {
    return seals.size() + waiting.size();
  }

  /**
   * Returns the next entry to send. Returns null if the queue is empty, an entry is in flight, or
   * the queue is lingering for more commands, for as long as {@link #end} said.
   */
  synchronized @Nullable Submission next(long nowNanos, LongSupplier callIds) {
    if (inFlight != null || unsent() == 0 || isLingering(nowNanos)) {
      return null;
    }
    missingCallers = 0;
    sentNanos = nowNanos;
    List<Waiting> taken = new ArrayList<>();
    int batchBytes = 0;
    Waiting first = peek();
    while (first != null
        && taken.size() < COMMANDS_PER_ENTRY_MAX
        && (taken.isEmpty()
            || batchBytes + CommandBatch.costOf(first.command()) <= entryBytesMax)) {
      batchBytes += CommandBatch.costOf(first.command());
      taken.add((seals.isEmpty() ? waiting : seals).remove());
      first = peek();
    }
    Submission submission = new Submission(callIds.getAsLong(), taken);
    inFlight = submission;
    return submission;
  }

  private boolean isLingering(long nowNanos) {
    return missingCallers > 0
        && seals.isEmpty()
        && unsent() < COMMANDS_PER_ENTRY_MAX
        && bytes < entryBytesMax
        && lingerUntilNanos - nowNanos > 0;
  }

  synchronized int count() {
    Submission sent = inFlight;
    return unsent() + (sent == null ? 0 : sent.size());
  }

  /** Records that Ratis is about to append the entry to the log. */
  public synchronized void appending(long callId) {
    Submission sent = inFlight;
    if (sent != null && sent.callId() == callId) {
      sent.markAppended();
    }
  }

  /**
   * Ends a submission that has succeeded or failed.
   *
   * @return the nanoseconds after which {@link #next} must be called at the latest; 0 to call it
   *     now
   */
  synchronized long end(Submission submission, long nowNanos) {
    if (inFlight != submission) {
      return 0;
    }
    inFlight = null;
    bytes -= submission.commandBytes();
    long lingerNanos = Math.min((nowNanos - sentNanos) / LINGER_DIVISOR, LINGER_NANOS_MAX);
    missingCallers = submission.callers();
    lingerUntilNanos = nowNanos + lingerNanos;
    return missingCallers + unsent() > 1 && isLingering(nowNanos) ? lingerNanos : 0;
  }

  /** Fails all commands, because the log is closed. */
  public void abandonAll() {
    Submission sent;
    List<Waiting> unsent;
    synchronized (this) {
      abandoned = true;
      sent = inFlight;
      inFlight = null;
      unsent = new ArrayList<>(seals);
      unsent.addAll(waiting);
      seals.clear();
      waiting.clear();
    }
    LogException closed = new SubmitOutcomeUnknown("the log was closed", null);
    if (sent != null) {
      sent.fail(closed);
    }
    unsent.forEach(each -> each.answer().completeExceptionally(closed));
  }
}
