package io.oncefs.client;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.session.AppendSession;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.OperationFailed;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Appends to one file as one writer: each record once, in the order of the calls, durable on every
 * replica when it is acknowledged. Bound to the file, not to its path: a rename is not noticed, and
 * a deletion after a second or so; what was acknowledged until then is in the trash with the file,
 * what fails with {@link NotFound} is not. For any number of threads.
 *
 * <p>What is acknowledged has no holes: once an append has failed with anything but {@link
 * PreconditionFailed} (or an explicit sequence was refused), later ones fail with {@link
 * AppenderStopped} and were not written.
 *
 * <p>Futures complete in order, on threads of the client, with the exceptions the blocking methods
 * throw. What hangs on them may block, and wait for futures that it asks for itself: as long as it
 * runs, these complete beside it. The appender's other futures are held up meanwhile, so it must
 * not wait for those; and so are those of others once this happens at 16 appenders of the client.
 */
public final class Appender implements AutoCloseable {
  /** The highest sequence that can be asked for: as many can follow. */
  public static final long SEQUENCE_MAX = 1L << 62;

  private static final long NEXT = 0;

  private final ClusterSession cluster;
  private final FileId file;
  private final long recordBytesMax;
  private final AppendSession session;
  private final Callbacks callbacks;
  private final ByteBudget budget;
  private final Duration maxBlock;

  /** Of the futures that were given out: what was lost stays lost, whoever has heard of it. */
  private final AtomicReference<@Nullable Failure> firstFailure = new AtomicReference<>();

  /** Whether futures were given out: only then does a flush wait for what hangs on any. */
  private volatile boolean givesFutures;

  Appender(
      ClusterSession cluster,
      FileId file,
      long chunkBytes,
      AppendSession session,
      Callbacks callbacks,
      ByteBudget clients,
      AppenderSettings settings) {
    this.cluster = cluster;
    this.file = file;
    this.recordBytesMax = Math.min(Limits.RECORD_BYTES_MAX, chunkBytes);
    this.session = session;
    this.callbacks = callbacks;
    this.budget = new ByteBudget(settings.maxUnacked(), clients);
    this.maxBlock = settings.maxBlock();
  }

  /** The writer's name, or its random id. */
  public String writer() {
    return session.writer().text();
  }

  /**
   * The highest sequence known to be recorded: by earlier incarnations when this one was opened, or
   * acknowledged since. A source that resumes goes on after it. 0 if there is none.
   */
  public long lastSequence() {
    return session.lastSequence();
  }

  /**
   * Appends under the next sequence; returns when it is acknowledged.
   *
   * @param bytes up to 8 MiB; none is a record too
   */
  public AppendResult append(byte[] bytes) throws OnceFsException {
    return await(NEXT, copy(bytes), AppendRecord.ANY_LENGTH);
  }

  /**
   * Appends under this sequence; one at or below the last is a repetition and gets the original's
   * result.
   *
   * @param sequence from 1 to {@link #SEQUENCE_MAX}; may leave gaps
   */
  public AppendResult append(long sequence, byte[] bytes) throws OnceFsException {
    return await(checked(sequence), copy(bytes), AppendRecord.ANY_LENGTH);
  }

  /** Appends if the condition holds, else throws {@link PreconditionFailed}. */
  public AppendResult append(byte[] bytes, AppendCondition condition) throws OnceFsException {
    return await(NEXT, copy(bytes), Objects.requireNonNull(condition, "condition").length());
  }

  /** Appends all parts as one record: all of them are in the file, back to back, or none. */
  public AppendResult appendAll(List<byte[]> parts) throws OnceFsException {
    return await(NEXT, join(parts), AppendRecord.ANY_LENGTH);
  }

  /**
   * Like {@link #append(byte[])}; returns at once, unless too much is unacknowledged, or 65,536
   * futures of this appender wait for what hangs on earlier ones.
   */
  public CompletableFuture<AppendResult> appendAsync(byte[] bytes) throws OnceFsException {
    return follow(NEXT, takeForFuture(copy(bytes)));
  }

  /** Like {@link #append(long, byte[])}; returns at once, unless too much is unacknowledged. */
  public CompletableFuture<AppendResult> appendAsync(long sequence, byte[] bytes)
      throws OnceFsException {
    return follow(checked(sequence), takeForFuture(copy(bytes)));
  }

  /**
   * Like {@link #appendAsync(byte[])}, but never blocks: empty if too much is unacknowledged, or
   * others wait for room.
   */
  public Optional<CompletableFuture<AppendResult>> tryAppend(byte[] bytes) throws OnceFsException {
    Slice copy = copy(bytes);
    if (!callbacks.tryTake()) {
      return Optional.empty();
    }
    if (!budget.tryTake(copy.length())) {
      callbacks.giveBack();
      return Optional.empty();
    }
    return Optional.of(follow(NEXT, copy));
  }

  /**
   * Waits until everything appended so far has its outcome, and what hangs on the futures of {@code
   * appendAsync} and {@code tryAppend} has run.
   *
   * @throws OnceFsException the first failure of any {@code appendAsync} or {@code tryAppend} of
   *     this appender, at every flush from then on, so that no thread has to look at each future
   */
  public void flush() throws OnceFsException {
    Exceptions.await(session.flush());
    if (givesFutures) {
      CompletableFuture<Void> told = callbacks.told();
      cluster.failAtEnd(told);
      Exceptions.await(told);
    }
    Failure first = firstFailure.get();
    if (first != null) {
      throw Exceptions.of(first);
    }
  }

  /**
   * Finds out what became of a sequence, for good: earlier attempts of it, by this incarnation or
   * others, can not come in any more. Also works after this appender has stopped.
   *
   * @throws OutcomeUnknown if it is not there and the writer has no name: then nothing keeps an
   *     earlier attempt from coming in
   * @throws NotFound if the file was deleted; that says nothing of the sequence, which can be
   *     resolved once the file was taken back
   */
  public Resolution resolve(long sequence) throws OnceFsException {
    Optional<Appended> found = Exceptions.await(session.resolve(checked(sequence)));
    return found.isPresent()
        ? new Resolution.Committed(found.get().offset(), found.get().length())
        : new Resolution.Never();
  }

  /**
   * Flushes, then ends the writer's session. What fails to be flushed is thrown. If the thread is
   * interrupted, what has no outcome yet is given up: its futures say whether it was sent.
   */
  @Override
  public void close() throws OnceFsException {
    try {
      flush();
    } finally {
      end();
    }
  }

  /** Ends the writer's session at once; what has no outcome yet is given up. */
  void end() {
    cluster.close(session);
  }

  FileId file() {
    return file;
  }

  /** Waits until the budget has room for the bytes, and takes it. */
  private Slice take(Slice bytes) throws OnceFsException {
    try {
      if (!budget.take(bytes.length(), ByteBudget.nanos(maxBlock))) {
        throw new Unavailable(
            "not written: for "
                + maxBlock.toMillis()
                + " ms there was no room beside what is unacknowledged (at most "
                + budget.max()
                + " bytes of one appender, and a quarter of the heap of all); see `oncefs cluster"
                + " health`");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new Interrupted("interrupted before the append was sent; not written");
    }
    return bytes;
  }

  private AppendResult await(long sequence, Slice bytes, long ifLength) throws OnceFsException {
    CompletableFuture<Appended> sent =
        session
            .append(sequence, take(bytes), ifLength)
            .whenComplete((appended, failed) -> budget.give(bytes.length()));
    return resultOf(Exceptions.await(sent));
  }

  /** The same, and room for a future. */
  private Slice takeForFuture(Slice bytes) throws OnceFsException {
    boolean taken = false;
    try {
      if (!callbacks.take(ByteBudget.nanos(maxBlock))) {
        throw new Unavailable(
            "not written: for "
                + maxBlock.toMillis()
                + " ms nothing that hangs on earlier futures of this appender has come to its end,"
                + " and too many wait");
      }
      taken = true;
      Slice sendable = take(bytes);
      taken = false;
      return sendable;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new Interrupted("interrupted before the append was sent; not written");
    } finally {
      if (taken) {
        callbacks.giveBack();
      }
    }
  }

  /** What hangs on the future finds the bytes, which were taken, given back. */
  private CompletableFuture<AppendResult> follow(long sequence, Slice taken) {
    givesFutures = true;
    return callbacks.follow(
        session.append(sequence, taken, AppendRecord.ANY_LENGTH),
        failed -> {
          budget.give(taken.length());
          if (failed != null) {
            firstFailure.compareAndSet(null, OperationFailed.failureOf(failed));
          }
        },
        Appender::resultOf);
  }

  private static AppendResult resultOf(Appended appended) {
    return new AppendResult(
        appended.offset(), appended.length(), appended.sequence(), appended.duplicate());
  }

  private static long checked(long sequence) throws InvalidArgument {
    if (sequence < 1 || sequence > SEQUENCE_MAX) {
      throw new InvalidArgument("a sequence is 1 to " + SEQUENCE_MAX + ", got " + sequence);
    }
    return sequence;
  }

  private Slice copy(byte[] bytes) throws LimitExceeded {
    Objects.requireNonNull(bytes, "bytes");
    checkLength(bytes.length);
    return Slice.copyOf(bytes, 0, bytes.length);
  }

  private Slice join(List<byte[]> parts) throws LimitExceeded {
    long length = 0;
    for (byte[] each : Objects.requireNonNull(parts, "parts")) {
      length += Objects.requireNonNull(each, "a part").length;
    }
    checkLength(length);
    byte[] joined = new byte[(int) length];
    int filled = 0;
    for (byte[] each : parts) {
      System.arraycopy(each, 0, joined, filled, each.length);
      filled += each.length;
    }
    return Slice.of(joined);
  }

  private void checkLength(long length) throws LimitExceeded {
    if (length > recordBytesMax) {
      throw new LimitExceeded(
          "not written: the record has "
              + length
              + " bytes, but the limit is "
              + recordBytesMax
              + (recordBytesMax < Limits.RECORD_BYTES_MAX ? " (the file's chunk size)" : "")
              + "; append it in parts",
          recordBytesMax);
    }
  }
}
