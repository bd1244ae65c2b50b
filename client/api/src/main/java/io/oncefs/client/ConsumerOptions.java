package io.oncefs.client;

import io.oncefs.client.consume.FileFilter;
import io.oncefs.client.consume.Framing;
import io.oncefs.client.consume.Glob;
import io.oncefs.client.consume.ReadSettings;
import io.oncefs.common.Printable;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings of a {@link RecordConsumer} or a {@link RecordReader}. It is immutable, and each
 * method returns a changed copy.
 */
public final class ConsumerOptions {
  /** The upper bound of {@link #maxRecordBytes} and {@link #maxPollBytes}: 64 MiB. */
  public static final int BYTES_MAX = 64 << 20;

  /** Reads lines of up to 8 MiB from the first record on, and stops at any loss. */
  public static final ConsumerOptions DEFAULT = new ConsumerOptions(new Values());

  private static final int DEFAULT_POLL_BYTES = 192 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(Consumers.class);

  /** The values of the options. They change only before they are given to an instance. */
  private static final class Values {
    Framing framing = Framing.LINES;
    int recordBytes = 8 << 20;

    /** 0 for the default. */
    int pollBytes;

    int pollRecords = 10_000;
    StartPosition start = StartPosition.BEGINNING;
    boolean skipLost;
    boolean skipMalformed;
    boolean requireCursor;
    FileFilter filter = FileFilter.ALL;
    String cursorDirectory = "";
    Consumer<SkippedBytes> onSkip = skipped -> LOG.warn("{}", Printable.of(skipped.message()));
    Consumer<String> onStartWarning = warning -> LOG.warn("{}", Printable.of(warning));

    Values copy() {
      Values copy = new Values();
      copy.framing = framing;
      copy.recordBytes = recordBytes;
      copy.pollBytes = pollBytes;
      copy.pollRecords = pollRecords;
      copy.start = start;
      copy.skipLost = skipLost;
      copy.skipMalformed = skipMalformed;
      copy.requireCursor = requireCursor;
      copy.filter = filter;
      copy.cursorDirectory = cursorDirectory;
      copy.onSkip = onSkip;
      copy.onStartWarning = onStartWarning;
      return copy;
    }
  }

  private final Values values;

  private ConsumerOptions(Values values) {
    this.values = values;
  }

  /** Sets the format of the records. */
  public ConsumerOptions format(RecordFormat format) {
    return with(copy -> copy.framing = Framing.valueOf(format.name()));
  }

  /**
   * Sets the size of the largest value. A larger one causes {@link MalformedRecord}. A reader
   * buffers up to about twice as much, and 32 MiB for the files that wait for their turns.
   *
   * @throws IllegalArgumentException unless it is from 1 to {@link #BYTES_MAX}
   */
  public ConsumerOptions maxRecordBytes(int bytes) {
    return with(copy -> copy.recordBytes = checked("the largest record", bytes, BYTES_MAX));
  }

  /**
   * Sets how many bytes of input one poll returns, unless its only record is larger. The default is
   * 192 KiB. A {@link RecordConsumer} raises that default up to 4 MiB, if its previous commit
   * suggests that the outputs will fit.
   *
   * @throws IllegalArgumentException unless it is from 1 to {@link #BYTES_MAX}
   */
  public ConsumerOptions maxPollBytes(int bytes) {
    return with(copy -> copy.pollBytes = checked("the bytes of a poll", bytes, BYTES_MAX));
  }

  /**
   * Sets how many records one poll returns. The default is 10,000.
   *
   * @throws IllegalArgumentException unless it is from 1 to 1,000,000
   */
  public ConsumerOptions maxPollRecords(int records) {
    return with(copy -> copy.pollRecords = checked("the records of a poll", records, 1_000_000));
  }

  /** Sets whether a new consumer skips the records that exist when it is first opened. */
  public ConsumerOptions startAtEnd(boolean atEnd) {
    return startAt(atEnd ? StartPosition.END : StartPosition.BEGINNING);
  }

  /**
   * Sets where a new consumer, or {@link RecordInput#start}, begins. A consumer that has a position
   * ignores it. It replaces {@link #startAtEnd}.
   */
  public ConsumerOptions startAt(StartPosition start) {
    return with(copy -> copy.start = Objects.requireNonNull(start, "start"));
  }

  /**
   * Sets who is told if a start at a time may lack trimmed records, may be much too early, or is in
   * the future. The default logs a warning. The listener runs on the thread that opens the consumer
   * or calls {@link RecordInput#start}.
   */
  public ConsumerOptions onStartWarning(Consumer<String> listener) {
    return with(copy -> copy.onStartWarning = Objects.requireNonNull(listener, "listener"));
  }

  /**
   * Sets whether to {@linkplain #onSkip report} it and continue if unread bytes were trimmed or
   * removed, read bytes were cut off, or a file was restored from a snapshot. Otherwise a poll
   * throws {@link Trimmed}, {@link NotFound} or {@link Truncated}.
   */
  public ConsumerOptions skipLost(boolean skip) {
    return with(copy -> copy.skipLost = skip);
  }

  /**
   * Sets whether to {@linkplain #onSkip report} and skip a record that is too large, or that can
   * never be completed. Otherwise a poll throws {@link MalformedRecord}.
   */
  public ConsumerOptions skipMalformed(boolean skip) {
    return with(copy -> copy.skipMalformed = skip);
  }

  /**
   * Sets who is told of skipped bytes. The default logs a warning. The listener runs on the
   * caller's thread, before the call that has skipped them ends. It is told again if the position
   * after them is not stored. If it throws, the consumer or reader must be opened again.
   */
  public ConsumerOptions onSkip(Consumer<SkippedBytes> listener) {
    return with(copy -> copy.onSkip = Objects.requireNonNull(listener, "listener"));
  }

  /**
   * Reads only the files of a directory that match one of these globs, or all if there is none. The
   * syntax is that of {@link java.nio.file.FileSystem#getPathMatcher}. A glob with a slash matches
   * the path below the input, and any other matches the last name.
   *
   * @throws IllegalArgumentException if a glob is invalid, or there are more than 100
   */
  public ConsumerOptions include(List<String> globs) {
    return with(copy ->
        copy.filter =
            new FileFilter(globs.stream().map(Glob::new).toList(), copy.filter.exclude()));
  }

  /**
   * Leaves out the files and directories that match one of these globs, even if they are
   * {@linkplain #include included}.
   *
   * @throws IllegalArgumentException if a glob is invalid, or there are more than 100
   */
  public ConsumerOptions exclude(List<String> globs) {
    return with(copy ->
        copy.filter =
            new FileFilter(copy.filter.include(), globs.stream().map(Glob::new).toList()));
  }

  /**
   * Sets whether opening a consumer that has no position throws {@link NotFound}. Set it after the
   * first start, so that the loss of the cursor cannot make the consumer repeat its input.
   */
  public ConsumerOptions requireCursor(boolean required) {
    return with(copy -> copy.requireCursor = required);
  }

  /**
   * Sets the directory of a consumer's cursor file. The default is {@code .consumers} in an input
   * directory, and {@code .NAME.consumers} beside an input file. Choose another if you may not
   * write there.
   */
  public ConsumerOptions cursorDirectory(String path) {
    return with(copy -> copy.cursorDirectory = Objects.requireNonNull(path, "path"));
  }

  private ConsumerOptions with(Consumer<Values> change) {
    Values copy = values.copy();
    change.accept(copy);
    return new ConsumerOptions(copy);
  }

  private static int checked(String what, int value, int max) {
    if (value < 1 || value > max) {
      throw new IllegalArgumentException(
          "the limit for " + what + " must be between 1 and " + max + "; got " + value);
    }
    return value;
  }

  ReadSettings settings() {
    return new ReadSettings(
        values.framing,
        values.recordBytes,
        hasFixedPolls() ? values.pollBytes : DEFAULT_POLL_BYTES,
        values.pollRecords,
        values.start.start(),
        values.skipLost,
        values.skipMalformed,
        values.filter);
  }

  Consumer<SkippedBytes> skipListener() {
    return values.onSkip;
  }

  Consumer<String> startListener() {
    return values.onStartWarning;
  }

  boolean hasFixedPolls() {
    return values.pollBytes > 0;
  }

  boolean requiresCursor() {
    return values.requireCursor;
  }

  /** Returns the empty string for the default. */
  String chosenCursorDirectory() {
    return values.cursorDirectory;
  }
}
