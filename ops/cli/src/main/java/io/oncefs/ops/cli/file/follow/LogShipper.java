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
import io.oncefs.ops.cli.command.RowPrinter;
import io.oncefs.ops.cli.file.transfer.Streams;
import io.oncefs.ops.cli.file.transfer.Upload;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.runtime.real.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends the lines of a growing local log to a file, exactly once across restarts. It resumes at
 * the {@link LogPosition} in the writer's last sequence, after comparing the last shipped bytes
 * with the local file.
 */
public final class LogShipper {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int IDLE_POLLS_MAX = 5;

  /** A lower sequence is a count of ordinary appends, not the time of a first run. */
  private static final long START_MILLIS_MIN = 1_000_000_000_000L;

  /** The most records that are read back to recognize the local file. */
  private static final int FINGERPRINT_RECORDS_MAX = 8;

  private final OnceFs fs;
  private final String path;
  private final String writer;
  private final Path log;
  private final Consumer<String> say;

  /**
   * Prepares to ship a log.
   *
   * @param writer the writer's name; null for one that is derived from this host and the log's path
   */
  public LogShipper(OnceFs fs, String path, @Nullable String writer, Path log, Consumer<String> say)
      throws IOException {
    this.fs = fs;
    this.path = path;
    this.writer = writer == null ? defaultWriter(log) : writer;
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
    // The same name for every spelling of the directory. The log itself may be a changing link.
    Path real = log.resolveSibling(".").toRealPath().resolve(log.getFileName());
    String name = Printable.of("follow:" + host + ":" + real);
    if (name.getBytes(UTF_8).length <= Limits.WRITER_NAME_BYTES_MAX) {
      return name;
    }
    MessageDigest digest = Streams.sha256();
    digest.update(name.getBytes(UTF_8));
    return "follow:" + Streams.hex(digest);
  }

  /**
   * Ships the log, and prints each acknowledgement.
   *
   * @param once whether to return at the end of the log, instead of waiting for more
   */
  public void run(boolean once, RowPrinter rows) throws IOException, InterruptedException {
    try (Sender sender = new Sender(once);
        LogReader reader = resume(sender.appender, once ? 0 : IDLE_POLLS_MAX)) {
      int recordBytes = Upload.recordBytes(fs.stat(path));
      while (true) {
        byte[] lines = reader.poll(recordBytes);
        if (lines.length > 0) {
          AppendResult result = sender.append(reader.position().sequence(), lines);
          rows.row(result.sequence(), result.offset(), result.length(), result.duplicate());
          rows.requireWritten();
        } else if (once) {
          return;
        } else {
          Threads.pause(POLL);
        }
      }
    }
  }

  private LogReader resume(Appender appender, int idlePollsMax) throws IOException {
    if (appender.lastSequence() == 0) {
      long now = new RealHost(new HaltOnFault()).clock().wallMillis();
      appender.append(new LogPosition(0, now).sequence(), new byte[0]);
    }
    LogPosition last = LogPosition.ofSequence(appender.lastSequence());
    if (last.generation() == 0 && last.offset() < START_MILLIS_MIN) {
      throw foreignWriter();
    }
    LogPosition position = last.generation() == 0 ? last.nextFile() : last;
    say.accept("following " + log + " from byte " + position.offset() + " as writer " + writer);
    LogReader reader =
        new LogReader(log, position, lastShipped(appender, position), idlePollsMax, say);
    if (last.generation() == 0) {
      reader.includeCopiesSince(last.offset());
    }
    return reader;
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
              && shipped.length < LogReader.FINGERPRINT_BYTES;
          i++) {
        if (!(appender.resolve(end.sequence()) instanceof Resolution.Committed last)
            || last.length() > end.offset()) {
          throw foreignWriter();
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
    List<Path> candidates = new ArrayList<>(LogFile.rotatedCopies(log));
    candidates.add(log);
    Collections.reverse(candidates);
    for (Path each : candidates) {
      try (LogFile file = LogFile.open(each)) {
        byte[] bytes = file == null ? new byte[0] : file.read(position.offset() - length, length);
        if (bytes.length == length) {
          appender.append(position.sequence(), bytes);
          return bytes;
        }
      } catch (SequenceReused otherBytes) {
        // This is not the file that was being shipped.
      }
    }
    // No text file has this byte, so the reader finds that the log was replaced.
    return new byte[] {(byte) 0xFF};
  }

  /** An appender that is reopened for as long as the cluster is unavailable. */
  private final class Sender implements Closeable {
    private final boolean once;
    private Appender appender = open();

    Sender(boolean once) throws OnceFsException {
      this.once = once;
    }

    private Appender open() throws OnceFsException {
      return fs.appender(path).writer(writer).open();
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
