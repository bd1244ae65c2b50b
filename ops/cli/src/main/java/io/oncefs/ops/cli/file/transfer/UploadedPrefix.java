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
  private final @Nullable Remedies remedies;
  private final long records;
  private final int recordBytes;
  private final long length;
  private final InputStream content;
  private long compared;

  private UploadedPrefix(
      FileInfo file,
      String writer,
      @Nullable Remedies remedies,
      long records,
      InputStream content) {
    this.path = file.path();
    this.recordBytes = Upload.recordBytes(file);
    this.writer = writer;
    this.remedies = remedies;
    this.records = records;
    this.length = file.length();
    this.content = content;
  }

  /**
   * The commands to suggest if the upload cannot be resumed.
   *
   * @param overwrite moves the stored file to the trash; suggested only if this writer wrote all of
   *     it
   * @param useNewPath leaves the stored file alone
   */
  public record Remedies(String overwrite, String useNewPath) {}

  /** Returns the empty prefix of a new file. */
  static UploadedPrefix empty(FileInfo file) {
    return new UploadedPrefix(file, "", null, 0, InputStream.nullInputStream());
  }

  /**
   * Checks that the file holds exactly the writer's records, and opens it for comparison.
   *
   * @param appender just opened as the upload's writer, which has fenced all earlier runs
   * @throws CommandFailure if the file holds anything else
   */
  public static UploadedPrefix of(OnceFs fs, String path, Appender appender, Remedies remedies)
      throws IOException, CommandFailure {
    long records = appender.lastSequence();
    FileInfo file = fs.stat(path);
    long length = file.length();
    if (file.firstOffset() > 0) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          path + " is trimmed, so the stored part cannot be verified",
          remedies.useNewPath());
    }
    if (length != uploadedLength(appender, records, Upload.recordBytes(file))) {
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
          remedies.useNewPath());
    }
    return new UploadedPrefix(file, appender.writer(), remedies, records, fs.open(path));
  }

  /** Returns the length of the uploaded records, or -1 if other data lies between them. */
  private static long uploadedLength(Appender appender, long records, int recordBytes)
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

  /** Fails unless the next record of the local file equals the stored one. */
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

  /** Called at the end of the local file. Fails if the stored file is longer. */
  void requireNoMore() throws CommandFailure {
    if (compared < length) {
      throw differs(
          compared, "where the local file ends: the stored file has " + Counted.of(length, "byte"));
    }
  }

  /** Returns the failure for a file to which another writer has appended. */
  public CommandFailure concurrentWriter(long currentLength) {
    return new CommandFailure(
        ExitCode.EXISTS,
        path
            + " has "
            + Counted.of(currentLength, "byte")
            + ", which does not match this upload: another writer is appending to it",
        remedies == null ? null : remedies.useNewPath());
  }

  private CommandFailure differs(long offset, String detail) {
    return new CommandFailure(
        ExitCode.EXISTS,
        String.format(
            Locale.ROOT,
            "%s is not the file that the writer %s began to upload: they differ from byte %d on%s",
            path,
            writer,
            offset,
            detail.isEmpty() ? "" : ", " + detail),
        remedies == null ? null : remedies.overwrite());
  }

  @Override
  public void close() throws IOException {
    content.close();
  }
}
