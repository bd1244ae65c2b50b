package io.oncefs.client;

import io.oncefs.protocol.ChunkRequest.AppendRecord;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An output stream that appends to a file. It cuts what is written into records of up to 1 MiB and
 * sends them without waiting, so the records of other writers of the file may fall between them.
 * After a failure the file holds a prefix of what was written, and nothing more is appended. It is
 * thread-safe.
 */
public final class AppendStream extends OutputStream {
  private static final int RECORD_BYTES = 1 << 20;
  private static final int FIRST_BUFFER_BYTES = 8 << 10;

  private final Appender appender;
  private final int recordBytes;
  private byte[] buffer = new byte[FIRST_BUFFER_BYTES];
  private int buffered;

  /** The length that the file must have for the buffered bytes. */
  private long expectedLength = AppendRecord.ANY_LENGTH;

  private boolean closed;
  private @Nullable OnceFsException failure;

  AppendStream(Appender appender, int recordBytesMax) {
    this.appender = appender;
    this.recordBytes = Math.min(RECORD_BYTES, recordBytesMax);
  }

  @Override
  public void write(int value) throws OnceFsException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws OnceFsException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    checkUsable();
    for (int done = 0; done < length; ) {
      int count = Math.min(length - done, recordBytes - buffered);
      if (buffered + count > buffer.length) {
        buffer = Arrays.copyOf(buffer, Math.min(recordBytes, 2 * (buffered + count)));
      }
      System.arraycopy(bytes, offset + done, buffer, buffered, count);
      buffered += count;
      done += count;
      if (buffered == recordBytes) {
        flush();
      }
    }
  }

  /** Sends what is buffered, without waiting for its acknowledgement. */
  @Override
  public synchronized void flush() throws OnceFsException {
    checkUsable();
    if (buffered > 0) {
      try {
        appender.appendPart(buffer, buffered, expectedLength);
      } catch (OnceFsException failed) {
        // The caller cannot know how much of its write was accepted, so a retry would repeat or
        // skip bytes.
        failure = failed;
        throw failed;
      }
      if (expectedLength != AppendRecord.ANY_LENGTH) {
        expectedLength += buffered;
      }
      buffered = 0;
    }
  }

  /**
   * Flushes, and requires that the bytes which are written from now on go to an offset and those
   * after it. If another writer extends or truncates the file, the stream fails with {@link
   * PreconditionFailed} instead of storing them elsewhere.
   *
   * @throws IllegalArgumentException if the offset is negative
   */
  public synchronized void continueAt(long offset) throws OnceFsException {
    long checked = AppendCondition.ifLength(offset).length();
    flush();
    expectedLength = checked;
  }

  /**
   * Sends what is buffered, and waits until everything that was written is durable and visible to
   * readers. Other threads can write meanwhile.
   */
  public void sync() throws OnceFsException {
    flush();
    appender.flush();
  }

  /** Syncs and then closes the appender, even if the sync fails. Closing again has no effect. */
  @Override
  public synchronized void close() throws OnceFsException {
    if (closed) {
      return;
    }
    try {
      sync();
    } finally {
      closed = true;
      appender.end();
    }
  }

  private void checkUsable() throws OnceFsException {
    if (closed) {
      throw new ClientClosed("the stream is closed");
    }
    if (failure != null) {
      throw new AppenderStopped(
          "not written, because an earlier write failed: " + failure.getMessage(), failure);
    }
  }
}
