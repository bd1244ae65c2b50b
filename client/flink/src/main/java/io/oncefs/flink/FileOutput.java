package io.oncefs.flink;

import io.oncefs.client.AppendCondition;
import io.oncefs.client.Appender;
import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.core.LastBytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import org.apache.flink.core.fs.FSDataOutputStream;

/**
 * Writes a file as its only writer. Each append is conditional on the stream's position, so if
 * another process truncates or extends the file, the stream fails instead of storing bytes at the
 * wrong offset.
 */
final class FileOutput extends FSDataOutputStream {
  /** Opening this name again fences the previous stream of the file. */
  static final String WRITER = "flink";

  private static final int RECORD_BYTES = 1 << 20;
  private static final int FIRST_BUFFER_BYTES = 4 << 10;

  private final OnceFs client;
  private final FileInfo file;
  private final Appender appender;
  private final int recordBytes;
  private final LastBytes last = new LastBytes();
  private byte[] buffer = new byte[FIRST_BUFFER_BYTES];
  private int buffered;
  private long sent;
  private long lastSequence;
  private long nextSequence;
  private boolean closed;
  private volatile boolean stopped;
  private volatile boolean waiting;

  /**
   * @param file the status of the file, with the length at which the stream starts
   * @param lastSequence the sequence of the append that ends there, or 0
   */
  FileOutput(OnceFs client, FileInfo file, Appender appender, long lastSequence) {
    this.client = client;
    this.file = file;
    this.appender = appender;
    this.recordBytes = (int) Math.min(RECORD_BYTES, file.chunkBytes());
    this.sent = file.length();
    this.lastSequence = lastSequence;
    this.nextSequence = appender.lastSequence() + 1;
  }

  /** Creates a file and its parent directories. */
  static FileOutput create(OnceFs client, String path) throws OnceFsException {
    return of(client, client.newFile(path).create());
  }

  /** Opens a stream on a new, empty file. */
  static FileOutput of(OnceFs client, FileInfo file) throws OnceFsException {
    return new FileOutput(client, file, client.appender(file.id()).writer(WRITER).open(), 0);
  }

  long fileId() {
    return file.id();
  }

  /** Returns the sequence of the last append that is part of the file. */
  synchronized long lastSequence() {
    return lastSequence;
  }

  @Override
  public synchronized long getPos() {
    return sent + buffered;
  }

  @Override
  public synchronized void write(int value) throws IOException {
    makeRoom();
    buffer[buffered++] = (byte) value;
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    for (int done = 0; done < length; ) {
      makeRoom();
      int count = Math.min(length - done, buffer.length - buffered);
      System.arraycopy(bytes, offset + done, buffer, buffered, count);
      buffered += count;
      done += count;
    }
  }

  private void makeRoom() throws IOException {
    checkOpen();
    if (buffered >= recordBytes) {
      flush();
    } else if (buffered == buffer.length) {
      buffer = Arrays.copyOf(buffer, Math.min(2 * buffered, recordBytes));
    }
  }

  @Override
  public synchronized void flush() throws IOException {
    if (buffered == 0) {
      return;
    }
    checkOpen();
    waiting = true;
    try {
      // sync() reports the outcome.
      var unused =
          appender.appendAsync(
              nextSequence, Arrays.copyOf(buffer, buffered), AppendCondition.ifLength(sent));
    } catch (OnceFsException failed) {
      throw fail(failed);
    } finally {
      waiting = false;
    }
    lastSequence = nextSequence++;
    last.add(buffer, 0, buffered);
    sent += buffered;
    buffered = 0;
  }

  @Override
  public synchronized void sync() throws IOException {
    checkOpen();
    flush();
    waiting = true;
    try {
      appender.flush();
    } catch (OnceFsException failed) {
      throw fail(failed);
    } finally {
      waiting = false;
    }
  }

  /**
   * Syncs the file, ends its last record and seals its last chunk, which would count against quotas
   * at its full size. If another thread is waiting for the cluster, this cancels it and fails.
   */
  @Override
  public void close() throws IOException {
    if (waiting) {
      abort();
    }
    syncAndSeal();
  }

  private synchronized void syncAndSeal() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    sync();
    abort();
    try {
      if (sent > file.length()) {
        client.endRecord(file.id(), sent, last.toBytes());
      } else if (sent > 0) {
        // The stream was resumed, and has written nothing since.
        client.endRecord(file);
      }
      client.seal(file.id());
    } catch (OnceFsException failed) {
      throw fail(failed);
    }
  }

  /** Closes the stream without waiting. Any thread may call it. */
  void abort() {
    stopped = true;
    appender.abort();
  }

  private IOException fail(OnceFsException failed) {
    abort();
    return Failures.translate(failed, file.path());
  }

  private void checkOpen() throws IOException {
    if (stopped) {
      throw new IOException(file.path() + ": the stream is closed or has failed");
    }
  }
}
