package io.oncefs.kafka;

import io.oncefs.client.Appender;
import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFsException;
import java.io.ByteArrayOutputStream;

/**
 * The last file of a partition's directory, open for appending.
 *
 * <p>The sequence of each append is the Kafka offset after its last record, so the bytes and the
 * offset to resume from are stored atomically.
 */
final class Segment {
  private static final int BATCH_BYTES = 1 << 20;
  private static final int APPEND_BYTES_MAX = 8 << 20;

  private final FileInfo file;
  private final long baseOffset;
  private final Appender appender;
  private final ByteArrayOutputStream batch = new ByteArrayOutputStream();
  private long length;
  private long nextOffset;
  private long firstWriteMillis;

  /**
   * @param baseOffset the offset in the file's name; none of its records has a lower one
   */
  Segment(FileInfo file, long baseOffset, Appender appender) {
    this.file = file;
    this.baseOffset = baseOffset;
    this.appender = appender;
    this.length = file.length();
    this.nextOffset = Math.max(baseOffset, appender.lastSequence());
    this.firstWriteMillis = file.createdMillis();
  }

  /** Returns the offset after the last record that was appended to this or an earlier file. */
  long nextOffset() {
    return nextOffset;
  }

  FileInfo file() {
    return file;
  }

  long recordBytesMax() {
    return Math.min(APPEND_BYTES_MAX, file.chunkBytes());
  }

  /** Returns whether the file has records, and has reached one of these limits. */
  boolean hasReached(long bytes, long ageMillis, long nowMillis) {
    return nextOffset > baseOffset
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
