package io.oncefs.ops.cli.file.transfer;

import io.oncefs.client.Appender;
import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.Resolution;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.text.Counted;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the part of a file that an earlier run of a resumable upload stored. The writer's last
 * sequence number gives the number of records, and the last record's offset shows whether the file
 * holds anything else. Only reading the records back shows that they came from the same local file.
 */
public final class UploadedPrefix implements AutoCloseable {
  private final String path;
  private final String writer;
  private final @Nullable Next next;
  private final long records;
  private final int recordBytes;
  private final long length;
  private final InputStream content;
  private long compared;

  private UploadedPrefix(
      FileInfo file, String writer, @Nullable Next next, long records, InputStream content) {
    this.path = file.path();
    this.recordBytes = Upload.recordBytes(file);
    this.writer = writer;
    this.next = next;
    this.records = records;
    this.length = file.length();
    this.content = content;
  }

  /**
   * Commands that help if the upload cannot go on.
   *
   * @param anew puts what is there in the trash: for what the writer itself has put there
   * @param elsewhere leaves it alone
   */
  public record Next(String anew, String elsewhere) {}

  /** Of a file that was just made. */
  static UploadedPrefix nothing(FileInfo file) {
    return new UploadedPrefix(file, "", null, 0, InputStream.nullInputStream());
  }

  /**
   * Looks at the file.
   *
   * @param appender just opened, as the upload's writer: nothing of earlier runs comes in any more
   * @throws CommandFailure if there is more in the file than their records, or something else
   */
  public static UploadedPrefix of(OnceFs fs, String path, Appender appender, Next next)
      throws IOException, CommandFailure {
    long records = appender.lastSequence();
    FileInfo file = fs.stat(path);
    long length = file.length();
    if (file.firstOffset() > 0) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          path + " is trimmed, so the stored part cannot be verified",
          next.elsewhere());
    }
    if (length != uploaded(appender, records, Upload.recordBytes(file))) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          path
              + " has "
              + Counted.of(length, "byte")
              + ", which does not match what the writer "
              + appender.writer()
              + " uploaded ("
              + Counted.of(records, "record")
              + ")",
          next.elsewhere());
    }
    return new UploadedPrefix(file, appender.writer(), next, records, fs.open(path));
  }

  /** The bytes of so many records of an upload; -1 if others stand between them. */
  private static long uploaded(Appender appender, long records, int recordBytes)
      throws IOException {
    if (records == 0) {
      return 0;
    }
    long before = (records - 1) * recordBytes;
    return appender.resolve(records) instanceof Resolution.Committed last && last.offset() == before
        ? before + last.length()
        : -1;
  }

  int recordBytes() {
    return recordBytes;
  }

  long records() {
    return records;
  }

  /** The next record of the local file must be the stored one. */
  void requireSame(byte[] local, int localLength) throws IOException, CommandFailure {
    int expected = (int) Math.min(recordBytes, length - compared);
    byte[] stored = content.readNBytes(expected);
    int differs = Arrays.mismatch(stored, 0, stored.length, local, 0, localLength);
    if (differs >= 0) {
      boolean grown = differs == stored.length && compared + differs == length;
      throw differs(
          compared + differs, grown ? "where the stored file ends: the local file has grown" : "");
    }
    compared += localLength;
  }

  /** The local file has ended. */
  void requireNoMore() throws CommandFailure {
    if (compared < length) {
      throw differs(
          compared, "where the local file ends: the stored file has " + Counted.of(length, "byte"));
    }
  }

  /** Another appended since the look. */
  public CommandFailure othersAppend(long lengthNow) {
    return new CommandFailure(
        ExitCode.EXISTS,
        path
            + " has "
            + Counted.of(lengthNow, "byte")
            + ", which does not match this upload: another writer is appending to it",
        next == null ? null : next.elsewhere());
  }

  private CommandFailure differs(long offset, String how) {
    return new CommandFailure(
        ExitCode.EXISTS,
        String.format(
            Locale.ROOT,
            "%s is not the file that the writer %s began to upload: they differ from byte %d on%s",
            path,
            writer,
            offset,
            how.isEmpty() ? "" : ", " + how),
        next == null ? null : next.anew());
  }

  @Override
  public void close() throws IOException {
    content.close();
  }
}
