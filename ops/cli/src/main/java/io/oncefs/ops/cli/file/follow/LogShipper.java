package io.oncefs.ops.cli.file.follow;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.ReadChannel;
import io.oncefs.client.RecordTrimmed;
import io.oncefs.client.Resolution;
import io.oncefs.client.SequenceReused;
import io.oncefs.client.Trimmed;
import io.oncefs.ops.cli.file.follow.LogDirectory.Copy;
import io.oncefs.ops.cli.file.follow.LogFile.Listed;
import io.oncefs.ops.cli.file.transfer.Upload;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Appends the lines of a growing local log to a file, exactly once across restarts. It resumes at
 * the {@link LogPosition} in the writer's last sequence, after comparing the last shipped bytes
 * with the local files. A second writer holds the {@link Watermark}.
 */
final class LogShipper implements Closeable {
  private static final int IDLE_POLLS_MAX = 5;

  /** A lower sequence is a count of ordinary appends, not the time of a first run. */
  private static final long START_MILLIS_MIN = 1_000_000_000_000L;

  /** The most records that are read back to recognize the local file. */
  private static final int FINGERPRINT_RECORDS_MAX = 32;

  private final Shipment shipment;
  private final OnceFs fs;
  private final String path;
  private final String writer;
  private final LogDirectory log;
  private final int recordBytes;
  private final RetryingAppender sender;
  private final RetryingAppender watermarks;
  private final LogReader reader;

  /** The log as the last poll found it, if that poll had nothing to do. */
  private @Nullable Listed idleLog;

  private boolean idle;

  /**
   * Opens the writers, and finds the position.
   *
   * @param skipped selects the rotated copies that are left out if this is the log's first run
   * @param gaps receives a message whenever lines may be missing
   */
  LogShipper(
      Shipment shipment,
      String writer,
      LogDirectory log,
      Predicate<Copy> skipped,
      Consumer<String> gaps)
      throws IOException {
    this.shipment = shipment;
    this.fs = shipment.fs();
    this.path = shipment.path();
    this.writer = writer;
    this.log = log;
    this.recordBytes = Upload.recordBytes(fs.stat(path));
    List<Closeable> opened = new ArrayList<>();
    try {
      this.sender = new RetryingAppender(shipment, writer);
      opened.add(sender);
      this.watermarks = new RetryingAppender(shipment, WriterNames.watermarks(writer));
      opened.add(watermarks);
      this.reader = resume(sender.current(), watermarks.current(), skipped, gaps);
    } catch (IOException failed) {
      try {
        closeAll(opened);
      } catch (IOException also) {
        failed.addSuppressed(also);
      }
      throw failed;
    }
  }

  /** Returns the next lines, or no bytes if there are none. The caller must {@link #ship} them. */
  byte[] poll() throws IOException, InterruptedException {
    idleLog = log.log();
    byte[] lines = reader.poll(recordBytes);
    idle = lines.length == 0 && !reader.isWaiting();
    if (reader.watermark().sequence() > watermarks.current().lastSequence()) {
      watermarks.append(reader.watermark().sequence(), new byte[0]);
    }
    return lines;
  }

  /** Returns the permissions that a copy of the last poll's lines must not have. */
  int umask() {
    return reader.umask();
  }

  long targetId() {
    return sender.current().fileId();
  }

  Path log() {
    return log.path();
  }

  /** Appends the lines of the last poll. */
  AppendResult ship(byte[] lines) throws IOException, InterruptedException {
    return sender.append(reader.position().sequence(), lines);
  }

  /** Whether the last poll returned nothing only because a rotation may be in progress. */
  boolean isWaiting() {
    return reader.isWaiting();
  }

  /** Whether the last poll had nothing to do, and the log has not changed since. */
  boolean isIdle() throws IOException {
    reader.watchLinks();
    return idle && Objects.equals(idleLog, log.log());
  }

  /** Whether the last record has no newline, and {@link #endLine} has not added one. */
  boolean hasIncompleteLine() throws IOException, InterruptedException {
    if (!reader.isInsideLine()) {
      return false;
    }
    try (RetryingAppender newlines = openNewlines()) {
      return newlines.current().lastSequence() < sender.current().lastSequence();
    }
  }

  /** Appends a newline after the last record, at most once for each record. */
  void endLine() throws IOException, InterruptedException {
    try (RetryingAppender newlines = openNewlines()) {
      newlines.append(sender.current().lastSequence(), new byte[] {'\n'});
    }
  }

  private RetryingAppender openNewlines() throws OnceFsException, InterruptedException {
    while (true) {
      try {
        return new RetryingAppender(shipment, WriterNames.newlines(writer));
      } catch (OnceFsException failed) {
        shipment.awaitRetry(failed);
      }
    }
  }

  private LogReader resume(
      Appender appender, Appender watermarks, Predicate<Copy> skipped, Consumer<String> gaps)
      throws IOException {
    Watermark watermark = Watermark.ofSequence(watermarks.lastSequence());
    if (appender.lastSequence() == 0) {
      watermark =
          watermark.next(
              log.copies().stream()
                  .filter(each -> each.file().size() > 0 && skipped.test(each))
                  .mapToLong(Copy::modifiedMillis)
                  .max()
                  .orElse(0));
      watermarks.append(watermark.sequence(), new byte[0]);
      appender.append(new LogPosition(0, shipment.clock().getAsLong()).sequence(), new byte[0]);
    }
    LogPosition last = LogPosition.ofSequence(appender.lastSequence());
    if (last.generation() == 0 && last.offset() < START_MILLIS_MIN) {
      throw foreignWriter();
    }
    Fingerprint shipped =
        last.generation() == 0
            ? Fingerprint.startingAt(0)
            : Fingerprint.ofTail(last.offset(), lastShipped(appender, last));
    if (last.generation() == 0 && watermark.generation() == 0) {
      watermark = new Watermark(1, last.offset());
    } else if (watermark.generation() < last.generation()) {
      watermark = new Watermark(last.generation(), estimateWatermark(shipped));
    }
    shipment
        .progress()
        .accept("following " + log.path() + " from byte " + shipped.end() + " as writer " + writer);
    return new LogReader(
        log,
        last.generation(),
        shipped,
        watermark,
        new LogReader.Options(
            shipment.mode(), shipment.once() ? 0 : IDLE_POLLS_MAX, shipment.clock(), gaps));
  }

  /**
   * Version 0.1.0 stored no watermark. Its position is taken to be in the newest file that matches.
   * If none does, only copies that are newer than the target are certain not to have been shipped.
   */
  private long estimateWatermark(Fingerprint shipped) throws IOException {
    while (true) {
      List<Copy> copies = log.copies();
      try {
        int anchor = matches(log.log(), shipped) ? copies.size() : -1;
        for (int i = copies.size() - 1; i >= 0 && anchor < 0 && shipped.tail().length > 0; i--) {
          anchor = matches(copies.get(i).file(), shipped) ? i : -1;
        }
        if (copies.equals(log.copies())) {
          return anchor < 0
              ? LogPosition.clamp(fs.stat(path).modifiedMillis())
              : copies.stream().limit(anchor).mapToLong(Copy::modifiedMillis).max().orElse(0);
        }
      } catch (NoSuchFileException rotated) {
        // List the copies again.
      }
    }
  }

  private static boolean matches(@Nullable Listed listed, Fingerprint shipped) throws IOException {
    try (LogFile file = listed == null ? null : listed.open()) {
      return file != null && shipped.matches(file);
    }
  }

  private InvalidArgument foreignWriter() {
    return new InvalidArgument(
        "the writer " + writer + " of " + path + " was used without --follow; choose another name");
  }

  /**
   * Reads back the bytes that the local file had just before the position, as far as they remain.
   */
  private byte[] lastShipped(Appender appender, LogPosition position) throws IOException {
    byte[] shipped = new byte[0];
    LogPosition end = position;
    int lastLength = 0;
    try (ReadChannel channel = fs.channel(path)) {
      for (int i = 0;
          i < FINGERPRINT_RECORDS_MAX
              && end.offset() > 0
              && shipped.length < Fingerprint.TAIL_BYTES;
          i++) {
        if (!(appender.resolve(end.sequence()) instanceof Resolution.Committed last)
            || last.length() > end.offset()) {
          if (i == 0) {
            throw foreignWriter();
          }
          // The file began with a hole, which was not shipped.
          break;
        }
        if (i == 0) {
          lastLength = last.length();
        }
        if (last.truncated()) {
          break;
        }
        byte[] bytes =
            Channels.newInputStream(channel.position(last.offset())).readNBytes(last.length());
        shipped =
            ByteBuffer.allocate(bytes.length + shipped.length).put(bytes).put(shipped).array();
        end = end.plus(-last.length());
      }
    } catch (Trimmed | RecordTrimmed gone) {
      // The later records are enough.
    }
    if (shipped.length == 0 && lastLength > 0) {
      return findLocally(appender, position, lastLength);
    }
    if (shipped.length == 0 && position.offset() > 0) {
      shipment
          .warnings()
          .accept(
              "the last shipped lines are no longer in "
                  + path
                  + ", so a rotation since the last run is noticed only if the log is shorter");
    }
    return shipped;
  }

  /**
   * Finds the last record in the local files after its bytes have left the cluster. The writer's
   * state still has its checksum, so only the right bytes are accepted as a duplicate.
   */
  private byte[] findLocally(Appender appender, LogPosition position, int length)
      throws IOException {
    List<Copy> copies;
    do {
      copies = log.copies();
      for (int i = copies.size(); i >= 0; i--) {
        Listed each = i == copies.size() ? log.log() : copies.get(i).file();
        try (LogFile file = each == null ? null : each.open()) {
          byte[] bytes = file == null ? new byte[0] : file.read(position.offset() - length, length);
          if (bytes.length == length) {
            appender.append(position.sequence(), bytes);
            return bytes;
          }
        } catch (SequenceReused | NoSuchFileException other) {
          // This is not the file that was being shipped, or it was just renamed.
        }
      }
    } while (!copies.equals(log.copies()));
    // No text file has this byte, so the reader finds that the log was replaced.
    return new byte[] {(byte) 0xFF};
  }

  @Override
  public void close() throws IOException {
    closeAll(List.of(reader, watermarks, sender));
  }

  /** Closes everything, and then throws the first failure. */
  static void closeAll(Collection<? extends Closeable> all) throws IOException {
    IOException first = null;
    for (Closeable each : all) {
      try {
        each.close();
      } catch (IOException failed) {
        if (first == null) {
          first = failed;
        }
      }
    }
    if (first != null) {
      throw first;
    }
  }
}
