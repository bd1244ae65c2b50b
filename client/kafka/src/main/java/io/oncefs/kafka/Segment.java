package io.oncefs.kafka;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.Appender;
import io.oncefs.client.FileCondition;
import io.oncefs.client.FileFinished;
import io.oncefs.client.FileInfo;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PreconditionFailed;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * The last file of a partition's directory, open for appending.
 *
 * <p>The sequence of each append is the Kafka offset after its last record, so the bytes and the
 * offset to resume from are stored atomically. A file is finished before its successor is created,
 * and the successor is named after the finished file's last sequence. Every task therefore derives
 * the same chain of files, whatever gaps the offsets have. A zombie task that opens the last file
 * only fences its owner, who opens it again.
 */
final class Segment {
  private static final String WRITER = "kafka-connect";
  private static final Pattern NAME =
      Pattern.compile("00\\d{18}\\.(jsonl|envelope\\.jsonl|log|bin)");
  private static final int OFFSET_DIGITS = 20;
  private static final int BATCH_BYTES = 1 << 20;
  private static final int APPEND_BYTES_MAX = 8 << 20;

  private final FileInfo file;
  private final Appender appender;
  private final ByteArrayOutputStream batch = new ByteArrayOutputStream();
  private long length;
  private long nextOffset;
  private long firstWriteMillis;

  private Segment(FileInfo file, Appender appender) {
    this.file = file;
    this.appender = appender;
    this.length = file.length();
    this.nextOffset = Math.max(baseOffset(file), appender.lastSequence());
    this.firstWriteMillis = file.createdMillis();
  }

  /**
   * Opens the last file of a directory and fences its previous writer. Creates the next file first
   * if the last one is finished.
   *
   * @param from an offset at or below that in the name of the last file, to shorten the listing
   */
  static Segment openLast(OnceFs client, String directory, Format format, long from)
      throws OnceFsException {
    FileInfo created = null;
    while (true) {
      FileInfo last = findLast(client, directory, format, from);
      if (last == null && from > 0) {
        return openLast(client, directory, format, 0);
      }
      if (created != null && last != null && created.id() != last.id()) {
        deleteIfEmpty(client, created);
      }
      long successor = 0;
      if (last != null) {
        Segment segment = open(client, last);
        if (segment == null) {
          continue;
        } else if (!last.finished()) {
          return segment;
        }
        segment.abort();
        successor = segment.nextOffset;
      }
      created = create(client, directory + "/" + digits(successor) + format.extension());
    }
  }

  private static @Nullable FileInfo findLast(
      OnceFs client, String directory, Format format, long from) throws OnceFsException {
    FileInfo last = null;
    List<FileInfo> page = client.list(directory, digits(from), Integer.MAX_VALUE);
    while (!page.isEmpty()) {
      for (FileInfo each : page) {
        if (NAME.matcher(each.name()).matches()) {
          if (!each.name().substring(OFFSET_DIGITS).equals(format.extension())) {
            throw new ConnectException(
                each.path()
                    + " is not in the format "
                    + format.setting()
                    + "; use another directory for another format");
          }
          last = each;
        }
      }
      page = client.list(directory, page.get(page.size() - 1).name(), Integer.MAX_VALUE);
    }
    return last;
  }

  /** Returns null if the file was finished or replaced after it was listed. */
  private static @Nullable Segment open(OnceFs client, FileInfo listed) throws OnceFsException {
    Appender appender;
    try {
      appender = client.appender(listed.path()).create(false).writer(WRITER).open();
    } catch (FileFinished unknownWriter) {
      if (listed.finished()) {
        throw foreign(listed);
      }
      return null;
    }
    Segment segment = null;
    try {
      FileInfo file = client.stat(listed.path());
      if (file.id() == listed.id() && file.finished() == listed.finished()) {
        // Only the listed length is certain to exclude the appends of a later writer.
        if (appender.lastSequence() == 0 && (listed.finished() || listed.length() > 0)) {
          throw foreign(listed);
        }
        segment = new Segment(file, appender);
      }
      return segment;
    } finally {
      if (segment == null) {
        appender.abort();
      }
    }
  }

  private static ConnectException foreign(FileInfo file) {
    return new ConnectException(
        "cannot tell where to resume, because the connector did not write "
            + file.path()
            + "; replace it with an empty file to have its records written again");
  }

  private static @Nullable FileInfo create(OnceFs client, String path) throws OnceFsException {
    try {
      return client.newFile(path).create();
    } catch (AlreadyExists byAnotherTask) {
      return null;
    }
  }

  /** A zombie task can recreate a file that was finished and removed while it was paused. */
  private static void deleteIfEmpty(OnceFs client, FileInfo file) throws OnceFsException {
    try {
      client.delete(file.path(), false, FileCondition.ifIdAndLength(file.id(), 0));
    } catch (PreconditionFailed | NotFound usedByAnotherTask) {
      // It is part of the chain.
    }
  }

  private static String digits(long offset) {
    return String.format(Locale.ROOT, "%020d", offset);
  }

  private static long baseOffset(FileInfo file) {
    return Long.parseLong(file.name().substring(0, OFFSET_DIGITS));
  }

  /** Returns the offset in the file's name. None of its records has a lower one. */
  long baseOffset() {
    return baseOffset(file);
  }

  /** Returns the offset after the last record that was appended to this or an earlier file. */
  long nextOffset() {
    return nextOffset;
  }

  String path() {
    return file.path();
  }

  long recordBytesMax() {
    return Math.min(APPEND_BYTES_MAX, file.chunkBytes());
  }

  /** Returns whether the file has records, and has reached one of these limits. */
  boolean hasReached(long bytes, long ageMillis, long nowMillis) {
    return nextOffset > baseOffset()
        && (length >= bytes || nowMillis - firstWriteMillis >= ageMillis);
  }

  /** Queues a record whose offset is at least {@link #nextOffset}. */
  void append(long offset, byte[] record, long nowMillis) throws OnceFsException {
    if (batch.size() + record.length > Math.min(BATCH_BYTES, recordBytesMax())) {
      send();
    }
    if (length == 0) {
      firstWriteMillis = nowMillis;
    }
    batch.writeBytes(record);
    length += record.length;
    nextOffset = offset + 1;
  }

  /** Sends the queued records without waiting. */
  void send() throws OnceFsException {
    if (batch.size() > 0) {
      // sync() reports the outcome.
      var unused = appender.appendAsync(nextOffset, batch.toByteArray());
      batch.reset();
    }
  }

  /** Waits until the queued records are durable. */
  void sync() throws OnceFsException {
    send();
    appender.flush();
  }

  /** Releases the appender without waiting. The segment must not be used after a failure. */
  void abort() {
    appender.abort();
  }
}
