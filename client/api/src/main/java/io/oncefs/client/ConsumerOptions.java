package io.oncefs.client;

import io.oncefs.client.consume.Framing;
import io.oncefs.client.consume.ReadSettings;
import java.util.Objects;

/**
 * The settings of a {@link RecordConsumer} or a {@link RecordReader}. It is immutable, and each
 * method returns a changed copy.
 */
public final class ConsumerOptions {
  /** The upper bound of {@link #maxRecordBytes} and {@link #maxPollBytes}: 64 MiB. */
  public static final int BYTES_MAX = 64 << 20;

  /** Reads lines of up to 8 MiB from the first record on, and never skips any. */
  public static final ConsumerOptions DEFAULT =
      new ConsumerOptions(
          new ReadSettings(Framing.LINES, 8 << 20, 192 << 10, 10_000, false, false), "");

  private final ReadSettings settings;
  private final String cursorDirectory;

  private ConsumerOptions(ReadSettings settings, String cursorDirectory) {
    this.settings = settings;
    this.cursorDirectory = cursorDirectory;
  }

  /** Sets the format of the records. */
  public ConsumerOptions format(RecordFormat format) {
    return with(
        Framing.valueOf(format.name()),
        settings.recordBytesMax(),
        settings.pollBytesMax(),
        settings.pollRecordsMax(),
        settings.fromEnd(),
        settings.skipLost());
  }

  /**
   * Sets the size of the largest value. A larger one causes {@link MalformedRecord}. A reader
   * buffers up to about twice as much.
   *
   * @throws IllegalArgumentException unless it is from 1 to {@link #BYTES_MAX}
   */
  public ConsumerOptions maxRecordBytes(int bytes) {
    return with(
        settings.framing(),
        checked("the largest record", bytes, BYTES_MAX),
        settings.pollBytesMax(),
        settings.pollRecordsMax(),
        settings.fromEnd(),
        settings.skipLost());
  }

  /**
   * Sets how many bytes of input one poll returns, unless its only record is larger. The default of
   * 192 KiB lets outputs of a similar size fit a small transaction.
   *
   * @throws IllegalArgumentException unless it is from 1 to {@link #BYTES_MAX}
   */
  public ConsumerOptions maxPollBytes(int bytes) {
    return with(
        settings.framing(),
        settings.recordBytesMax(),
        checked("the bytes of a poll", bytes, BYTES_MAX),
        settings.pollRecordsMax(),
        settings.fromEnd(),
        settings.skipLost());
  }

  /**
   * Sets how many records one poll returns. The default is 10,000.
   *
   * @throws IllegalArgumentException unless it is from 1 to 1,000,000
   */
  public ConsumerOptions maxPollRecords(int records) {
    return with(
        settings.framing(),
        settings.recordBytesMax(),
        settings.pollBytesMax(),
        checked("the records of a poll", records, 1_000_000),
        settings.fromEnd(),
        settings.skipLost());
  }

  /** Sets whether a new consumer skips the records that exist when it is first opened. */
  public ConsumerOptions startAtEnd(boolean atEnd) {
    return with(
        settings.framing(),
        settings.recordBytesMax(),
        settings.pollBytesMax(),
        settings.pollRecordsMax(),
        atEnd,
        settings.skipLost());
  }

  /**
   * Sets whether to log a warning and continue if unread bytes were trimmed or removed, or read
   * bytes were cut off. Otherwise a poll throws {@link Trimmed}, {@link NotFound} or {@link
   * Truncated}.
   */
  public ConsumerOptions skipLost(boolean skip) {
    return with(
        settings.framing(),
        settings.recordBytesMax(),
        settings.pollBytesMax(),
        settings.pollRecordsMax(),
        settings.fromEnd(),
        skip);
  }

  /**
   * Sets the directory of a consumer's cursor file. The default is {@code .consumers} in an input
   * directory, and {@code .NAME.consumers} beside an input file. Choose another if you may not
   * write there.
   */
  public ConsumerOptions cursorDirectory(String path) {
    return new ConsumerOptions(settings, Objects.requireNonNull(path, "path"));
  }

  private ConsumerOptions with(
      Framing framing,
      int recordBytes,
      int pollBytes,
      int pollRecords,
      boolean fromEnd,
      boolean skipLost) {
    return new ConsumerOptions(
        new ReadSettings(framing, recordBytes, pollBytes, pollRecords, fromEnd, skipLost),
        cursorDirectory);
  }

  private static int checked(String what, int value, int max) {
    if (value < 1 || value > max) {
      throw new IllegalArgumentException(
          "the limit for " + what + " must be between 1 and " + max + "; got " + value);
    }
    return value;
  }

  ReadSettings settings() {
    return settings;
  }

  /** Returns the empty string for the default. */
  String chosenCursorDirectory() {
    return cursorDirectory;
  }
}
