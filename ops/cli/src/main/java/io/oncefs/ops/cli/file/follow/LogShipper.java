package io.oncefs.ops.cli.file.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.AppenderStopped;
import io.oncefs.client.DeadlineExceeded;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.OutcomeUnknown;
import io.oncefs.client.ReadChannel;
import io.oncefs.client.RecordTrimmed;
import io.oncefs.client.Resolution;
import io.oncefs.client.SequenceReused;
import io.oncefs.client.Trimmed;
import io.oncefs.client.Unavailable;
import io.oncefs.common.Limits;
import io.oncefs.common.Printable;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.RowPrinter;
import io.oncefs.ops.cli.file.follow.LogDirectory.Copy;
import io.oncefs.ops.cli.file.follow.LogFile.Listed;
import io.oncefs.ops.cli.file.transfer.Streams;
import io.oncefs.ops.cli.file.transfer.Upload;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.runtime.real.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends the lines of a growing local log to a file, exactly once across restarts. It resumes at
 * the {@link LogPosition} in the writer's last sequence, after comparing the last shipped bytes
 * with the local files. A second writer holds the {@link Watermark}.
 */
public final class LogShipper {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int IDLE_POLLS_MAX = 5;

  /** A lower sequence is a count of ordinary appends, not the time of a first run. */
  private static final long START_MILLIS_MIN = 1_000_000_000_000L;

  /** The most records that are read back to recognize the local file. */
  private static final int FINGERPRINT_RECORDS_MAX = 32;

  private static final String WATERMARK_SUFFIX = "#rotation";

  private final OnceFs fs;
  private final String path;
  private final String writer;
  private final LogDirectory log;
  private final CopyMode mode;
  private final Consumer<String> say;
  private final Clock clock = new RealHost(new HaltOnFault()).clock();
  private long gaps;

  /**
   * Prepares to ship a log.
   *
   * @param writer the writer's name; null for one that is derived from this host and the log's path
   */
  public LogShipper(
      OnceFs fs,
      String path,
      @Nullable String writer,
      LogDirectory log,
      CopyMode mode,
      Consumer<String> say)
      throws IOException {
    this.fs = fs;
    this.path = path;
    this.writer = writer == null ? defaultWriter(log.path()) : writer;
    this.mode = mode;
    this.log = log;
    this.say = say;
  }

  private static String defaultWriter(Path log) throws IOException {
    // The kernel knows the name even if it does not resolve.
    Path kernel = Path.of("/proc/sys/kernel/hostname");
    String host =
        Files.exists(kernel)
            ? Files.readString(kernel).strip()
            : InetAddress.getLocalHost().getHostName();
    // Resolve the directory, so that every spelling of it gives the same name. The log itself may
    // be a link that changes.
    Path real = log.resolveSibling(".").toRealPath().resolve(log.getFileName());
    String name = Printable.of("follow:" + host + ":" + real);
    return shorten(name);
  }

  /** Replaces a name that is too long with its hash, but keeps the user that it belongs to. */
  private static String shorten(String name) {
    if (name.getBytes(UTF_8).length <= Limits.WRITER_NAME_BYTES_MAX) {
      return name;
    }
    MessageDigest digest = Streams.sha256();
    digest.update(name.getBytes(UTF_8));
    String user = name.startsWith("@") ? name.substring(0, name.indexOf('/') + 1) : "";
    return user + "follow:" + Streams.hex(digest);
  }

  /**
   * Ships the log, and prints each acknowledgement.
   *
   * @param once whether to return at the end of the log, instead of waiting for more
   * @throws CommandFailure at the end of the log, if lines may be missing
   */
  public void run(boolean once, RowPrinter rows)
      throws IOException, InterruptedException, CommandFailure {
    try (Sender sender = new Sender(writer, once);
        Sender watermarks = new Sender(shorten(writer + WATERMARK_SUFFIX), once);
        LogReader reader = resume(sender.appender, watermarks.appender, once)) {
      int recordBytes = Upload.recordBytes(fs.stat(path));
      while (true) {
        byte[] lines = reader.poll(recordBytes);
        if (reader.watermark().sequence() > watermarks.appender.lastSequence()) {
          watermarks.append(reader.watermark().sequence(), new byte[0]);
        }
        if (lines.length > 0) {
          AppendResult result = sender.append(reader.position().sequence(), lines);
          rows.row(result.sequence(), result.offset(), result.length(), result.duplicate());
          rows.requireWritten();
        } else if (once && !reader.isWaiting()) {
          break;
        } else {
          Threads.pause(POLL);
        }
      }
    }
    if (gaps > 0) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "lines of " + log.path() + " may be missing from " + path + "; the rest was shipped",
          "keep more rotated copies, or name their directory with --rotated-dir");
    }
  }

  private LogReader resume(Appender appender, Appender watermarks, boolean once)
      throws IOException {
    Watermark watermark = Watermark.ofSequence(watermarks.lastSequence());
    if (appender.lastSequence() == 0) {
      watermark =
          watermark.next(log.copies().stream().mapToLong(Copy::modifiedMillis).max().orElse(0));
      watermarks.append(watermark.sequence(), new byte[0]);
      appender.append(new LogPosition(0, clock.wallMillis()).sequence(), new byte[0]);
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
    say.accept("following " + log.path() + " from byte " + shipped.end() + " as writer " + writer);
    return new LogReader(
        log,
        last.generation(),
        shipped,
        watermark,
        new LogReader.Options(mode, once ? 0 : IDLE_POLLS_MAX, clock::wallMillis, this::reportGap));
  }

  private void reportGap(String message) {
    gaps++;
    say.accept("warning: lines may be missing: " + message);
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
        lastLength = i == 0 ? last.length() : lastLength;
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
      say.accept(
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

  /** An appender that is reopened for as long as the cluster is unavailable. */
  private final class Sender implements Closeable {
    private final String name;
    private final boolean once;
    private Appender appender;

    Sender(String name, boolean once) throws OnceFsException {
      this.name = name;
      this.once = once;
      this.appender = open();
    }

    private Appender open() throws OnceFsException {
      return fs.appender(path).writer(name).open();
    }

    private void reopen() throws OnceFsException {
      try {
        appender.close();
      } catch (OnceFsException reported) {
        // It has stopped, and the record is about to be sent again.
      }
      appender = open();
    }

    AppendResult append(long sequence, byte[] lines) throws OnceFsException, InterruptedException {
      for (boolean first = true; ; first = false) {
        try {
          if (!first) {
            reopen();
          }
          return appender.append(sequence, lines);
        } catch (Unavailable | OutcomeUnknown | AppenderStopped | DeadlineExceeded failed) {
          if (once) {
            throw failed;
          }
          say.accept("trying again: " + failed.getMessage());
          Threads.pause(POLL);
        }
      }
    }

    @Override
    public void close() throws OnceFsException {
      appender.close();
    }
  }
}
