package io.oncefs.client;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.flow.ByteBudget;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.write.AppendSession;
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
 * Appends records to one file as one writer. Each record is written once, in the order of the
 * calls, and is durable on every replica of its chunk when it is acknowledged. An appender is
 * thread-safe. It copies the bytes before a call returns.
 *
 * <p>An appender is bound to the file, not to its path, so it continues across renames. It notices
 * a deletion after about a second. Records acknowledged until then are in the trash with the file.
 * A record that fails with {@link NotFound} is not.
 *
 * <h2>Failures</h2>
 *
 * <p>These failures affect one call only, and the appender continues:
 *
 * <ul>
 *   <li>a record that is rejected before it is queued: {@link LimitExceeded} for its size, {@link
 *       InvalidArgument} for its sequence, and {@link Unavailable} or {@link Interrupted} while
 *       waiting for buffer space;
 *   <li>{@link PreconditionFailed};
 *   <li>{@link SequenceReused}, {@link OutOfSequence} or {@link RecordTrimmed} for a repeated
 *       sequence;
 *   <li>{@link Interrupted} while waiting for the acknowledgement; the record stays queued.
 * </ul>
 *
 * <p>Any other failure of a queued record stops the appender, so that the acknowledged records have
 * no gaps. The first append to fail throws the cause, such as {@link NotFound}, {@link
 * FileFinished}, {@link QuotaExceeded}, {@link WriterFenced}, {@link WriterExpired}, {@link
 * Unavailable} or {@link OutcomeUnknown}. Records that were already queued each fail with what is
 * known about them. Later appends throw {@link AppenderStopped}. Open a new appender to continue.
 *
 * <h2>Futures and callbacks</h2>
 *
 * <p>Futures complete in order on the client's threads, and fail with the exceptions that the
 * blocking methods throw. A callback may block. It may also wait for appends that it started
 * itself. It must not wait for the appender's other futures, because they do not complete until it
 * returns. If callbacks block on 16 appenders of a client at once, the futures of the other
 * appenders are delayed too.
 */
public final class Appender implements AutoCloseable {
  /** The highest sequence that a caller may specify: 2<sup>62</sup>. */
  public static final long SEQUENCE_MAX = 1L << 62;

  private static final long NEXT = 0;

  private final ClusterSession cluster;
  private final FileId file;
  private final String path;
  private final long recordBytesMax;
  private final AppendSession session;
  private final CallbackDispatcher callbacks;
  private final ByteBudget budget;
  private final Duration maxBlock;
  private final boolean reused;

  /** The first failure of any returned future. Every later flush reports it. */
  private final AtomicReference<@Nullable Failure> firstFailure = new AtomicReference<>();

  /** Whether any future was returned. Only then does a flush wait for callbacks. */
  private volatile boolean returnedFutures;

  /** Null unless it marks its file as in use. */
  private volatile InUseMarks.@Nullable Use use;

  private final AtomicReference<@Nullable Runnable> endUse = new AtomicReference<>();

  Appender(
      ClusterSession cluster,
      FileId file,
      String path,
      long chunkBytes,
      AppendSession session,
      CallbackDispatcher callbacks,
      ByteBudget clientBudget,
      AppenderSettings settings,
      boolean reused) {
    this.cluster = cluster;
    this.file = file;
    this.path = path;
    this.recordBytesMax = Math.min(Limits.RECORD_BYTES_MAX, chunkBytes);
    this.session = session;
    this.callbacks = callbacks;
    this.budget = new ByteBudget(settings.maxUnacked(), clientBudget);
    this.maxBlock = settings.maxBlock();
    this.reused = reused;
  }

  /** Returns the writer's name, or the random id of an anonymous writer. */
  public String writer() {
    return session.writer().text();
  }

  /**
   * Returns the highest sequence known to be recorded for this writer, or 0 if there is none. It
   * includes the records of earlier appenders with the same name, so a restarted producer continues
   * after it.
   */
  public long lastSequence() {
    return session.lastSequence();
  }

  /**
   * Appends a record under the next sequence and waits for its acknowledgement.
   *
   * @param bytes the record, which may be empty; at most 8 MiB or the file's chunk size, whichever
   *     is smaller
   * @throws LimitExceeded if the record is too large, or if the file has too many writers
   * @throws OutcomeUnknown if the record may or may not be in the file; see {@link #resolve}
   * @throws OnceFsException for the other failures in the class description
   */
  public AppendResult append(byte[] bytes) throws OnceFsException {
    return await(NEXT, copy(bytes), AppendRecord.ANY_LENGTH);
  }

  /**
   * Appends a record under the given sequence and waits for its acknowledgement. Repeating a
   * recorded sequence with the same bytes writes nothing and returns the original offset, marked as
   * a {@linkplain AppendResult#duplicate duplicate}.
   *
   * @param sequence from 1 to {@link #SEQUENCE_MAX}; gaps are allowed
   * @param bytes as for {@link #append(byte[])}
   * @throws InvalidArgument if the sequence is out of range
   * @throws SequenceReused if the sequence was used for different bytes
   * @throws OutOfSequence if the sequence was never recorded and the writer is already past it
   */
  public AppendResult append(long sequence, byte[] bytes) throws OnceFsException {
    return await(checkChosen(sequence), copy(bytes), AppendRecord.ANY_LENGTH);
  }

  /**
   * Appends like {@link #append(byte[])}, but only if the condition holds.
   *
   * @throws PreconditionFailed if it does not hold; the sequence is used up
   */
  public AppendResult append(byte[] bytes, AppendCondition condition) throws OnceFsException {
    return await(NEXT, copy(bytes), Objects.requireNonNull(condition, "condition").length());
  }

  /**
   * Appends like {@link #append(long, byte[])}, but only if the condition holds. Repeating a
   * recorded sequence gives the original outcome, whatever the condition is now.
   *
   * @throws PreconditionFailed if it does not hold; the sequence is used up
   */
  public AppendResult append(long sequence, byte[] bytes, AppendCondition condition)
      throws OnceFsException {
    return await(
        checkChosen(sequence),
        copy(bytes),
        Objects.requireNonNull(condition, "condition").length());
  }

  /**
   * Appends the concatenation of the parts as one record, so that all of them are written or none.
   * The size limit of {@link #append(byte[])} applies to their total.
   */
  public AppendResult appendAll(List<byte[]> parts) throws OnceFsException {
    return await(NEXT, join(parts), AppendRecord.ANY_LENGTH);
  }

  /**
   * Queues a record under the next sequence and returns without waiting for its acknowledgement.
   * Blocks for up to {@link AppenderBuilder#maxBlock} while {@linkplain AppenderBuilder#maxUnacked
   * too many bytes} are unacknowledged or 65,536 futures of this appender are waiting behind
   * callbacks. If this method throws, the record was not queued.
   *
   * @param bytes as for {@link #append(byte[])}
   * @throws LimitExceeded if the record is too large
   * @throws Unavailable if the wait timed out
   */
  public CompletableFuture<AppendResult> appendAsync(byte[] bytes) throws OnceFsException {
    return submit(NEXT, reserveWithFuture(copy(bytes)));
  }

  /**
   * Queues a record under the given sequence. Sequences work as in {@link #append(long, byte[])},
   * and blocking as in {@link #appendAsync(byte[])}.
   */
  public CompletableFuture<AppendResult> appendAsync(long sequence, byte[] bytes)
      throws OnceFsException {
    return submit(checkChosen(sequence), reserveWithFuture(copy(bytes)));
  }

  /**
   * Queues a record like {@link #appendAsync(long, byte[])}, with a condition as in {@link
   * #append(long, byte[], AppendCondition)}.
   */
  public CompletableFuture<AppendResult> appendAsync(
      long sequence, byte[] bytes, AppendCondition condition) throws OnceFsException {
    long ifLength = Objects.requireNonNull(condition, "condition").length();
    return submit(checkChosen(sequence), reserveWithFuture(copy(bytes)), ifLength);
  }

  /**
   * Returns a stream that appends through this appender. Closing the stream closes the appender.
   */
  public AppendStream outputStream() {
    return new AppendStream(this, (int) recordBytesMax);
  }

  /** Queues part of an array under the next sequence, unless an earlier future has failed. */
  void appendPart(byte[] bytes, int length) throws OnceFsException {
    appendPart(bytes, length, AppendRecord.ANY_LENGTH);
  }

  /** Like the other method, if the file has a length by then. */
  void appendPart(byte[] bytes, int length, long ifLength) throws OnceFsException {
    Failure first = firstFailure.get();
    if (first != null) {
      throw ExceptionMapper.of(first.naming(path));
    }
    CompletableFuture<AppendResult> unused =
        submit(NEXT, reserveWithFuture(Slice.copyOf(bytes, 0, length)), ifLength);
  }

  /**
   * Queues a record like {@link #appendAsync(byte[])}, but never blocks.
   *
   * @return empty if the call would have to wait; the record is then not queued
   * @throws LimitExceeded if the record is too large
   */
  public Optional<CompletableFuture<AppendResult>> tryAppend(byte[] bytes) throws OnceFsException {
    Slice copy = copy(bytes);
    if (!callbacks.tryAcquire()) {
      return Optional.empty();
    }
    if (!budget.tryAcquire(copy.length())) {
      callbacks.release();
      return Optional.empty();
    }
    return Optional.of(submit(NEXT, copy));
  }

  /**
   * Waits until every record queued so far has succeeded or failed, and the callbacks of their
   * futures have run.
   *
   * @throws OnceFsException the first failure of any future of this appender; every later flush
   *     throws it again
   */
  public void flush() throws OnceFsException {
    ExceptionMapper.await(session.flush());
    if (returnedFutures) {
      CompletableFuture<Void> drained = callbacks.drained();
      cluster.failAtEnd(drained);
      ExceptionMapper.await(drained);
    }
    Failure first = firstFailure.get();
    if (first != null) {
      throw ExceptionMapper.of(first.naming(path));
    }
  }

  /**
   * Determines whether a sequence is in the file. For a named writer this first raises the epoch,
   * so that no earlier attempt can be written afterwards and the answer is final. It also works
   * after the appender has stopped.
   *
   * @param sequence from 1 to {@link #SEQUENCE_MAX}
   * @throws InvalidArgument if the sequence is out of range or is still pending in this appender
   * @throws OutcomeUnknown if the writer is anonymous and the record is not there; an earlier
   *     attempt could still arrive
   * @throws WriterFenced if the writer's name has since been opened by another appender, or fenced
   * @throws NotFound if the file was deleted; the sequence can be resolved after an undelete
   */
  public Resolution resolve(long sequence) throws OnceFsException {
    Optional<Appended> found = ExceptionMapper.await(session.resolve(checkSequence(sequence)));
    return found.isPresent()
        ? new Resolution.Committed(
            found.get().offset(), found.get().length(), found.get().truncated())
        : new Resolution.Never();
  }

  /**
   * Flushes and then closes the appender, even if the flush fails. If the thread is interrupted,
   * pending records fail with {@link OutcomeUnknown} if they were sent, and otherwise with {@link
   * ClientClosed}.
   *
   * @throws OnceFsException as for {@link #flush}
   */
  @Override
  public void close() throws OnceFsException {
    try {
      flush();
    } finally {
      end();
    }
  }

  /**
   * Closes the appender without waiting. Pending records fail with {@link OutcomeUnknown} if they
   * were sent, and otherwise with {@link ClientClosed}. Aborting again has no effect.
   */
  public void abort() {
    end();
  }

  /** Ends the writer's session at once, and fails the pending records. */
  void end() {
    cluster.close(session);
    Runnable release = endUse.getAndSet(null);
    if (release != null) {
      release.run();
    }
  }

  void keepInUse(InUseMarks.Use marked, Runnable release) {
    use = marked;
    endUse.set(release);
  }

  /** Returns the {@linkplain FileInfo#id id} of its file, which it follows through renames. */
  public long fileId() {
    return file.value();
  }

  FileId file() {
    return file;
  }

  /** Reserves buffer space for the bytes, and waits for it if necessary. */
  private Slice reserve(Slice bytes) throws OnceFsException {
    InUseMarks.Use marked = use;
    if (marked != null && bytes.length() > 0) {
      marked.onGrowth();
    }
    try {
      if (!budget.acquire(bytes.length(), ByteBudget.nanos(maxBlock))) {
        throw new Unavailable(
            "not written: too much data is unacknowledged and no buffer space became free in "
                + maxBlock.toMillis()
                + " ms (the limit is "
                + budget.max()
                + " bytes per appender and a quarter of the heap per client); see `oncefs cluster"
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
            .append(sequence, reserve(bytes), ifLength)
            .whenComplete((appended, failed) -> budget.release(bytes.length()));
    return resultOf(ExceptionMapper.await(sent, path));
  }

  /** Reserves a slot for a future, and buffer space for the bytes. */
  private Slice reserveWithFuture(Slice bytes) throws OnceFsException {
    boolean reserved = false;
    try {
      if (!callbacks.acquire(ByteBudget.nanos(maxBlock))) {
        throw new Unavailable(
            "not written: too many callbacks are pending and none finished in "
                + maxBlock.toMillis()
                + " ms; check for a blocked callback");
      }
      reserved = true;
      Slice buffered = reserve(bytes);
      reserved = false;
      return buffered;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new Interrupted("interrupted before the append was sent; not written");
    } finally {
      if (reserved) {
        callbacks.release();
      }
    }
  }

  /** Queues a record. Its buffer space is released before the future's callbacks run. */
  private CompletableFuture<AppendResult> submit(long sequence, Slice reserved) {
    return submit(sequence, reserved, AppendRecord.ANY_LENGTH);
  }

  private CompletableFuture<AppendResult> submit(long sequence, Slice reserved, long ifLength) {
    returnedFutures = true;
    return callbacks.track(
        session.append(sequence, reserved, ifLength),
        failed -> {
          budget.release(reserved.length());
          if (failed != null) {
            firstFailure.compareAndSet(null, OperationFailed.failureOf(failed));
          }
        },
        Appender::resultOf);
  }

  private static AppendResult resultOf(Appended appended) {
    return new AppendResult(
        appended.offset(),
        appended.length(),
        appended.sequence(),
        appended.duplicate(),
        appended.truncated());
  }

  /** A sequence that an earlier appender has used would be taken for a repeat. */
  private long checkChosen(long sequence) throws InvalidArgument {
    if (reused) {
      throw new InvalidArgument(
          "an appender with a reused writer chooses its own sequences; append without a sequence,"
              + " or use a named writer");
    }
    return checkSequence(sequence);
  }

  private static long checkSequence(long sequence) throws InvalidArgument {
    if (sequence < 1 || sequence > SEQUENCE_MAX) {
      throw new InvalidArgument(
          "sequence must be between 1 and " + SEQUENCE_MAX + ", got " + sequence);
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
              + "; append it in parts, or as a whole in a transaction",
          recordBytesMax);
    }
  }
}
