package io.oncefs.hadoop;

import io.oncefs.client.Appender;
import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.Resolution;
import io.oncefs.client.WriterExpired;
import io.oncefs.client.WriterFenced;
import io.oncefs.client.core.LastBytes;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.hadoop.fs.FSExceptionMessages;
import org.apache.hadoop.fs.StreamCapabilities;
import org.apache.hadoop.fs.Syncable;
import org.apache.hadoop.fs.statistics.IOStatistics;
import org.apache.hadoop.fs.statistics.IOStatisticsSource;
import org.apache.hadoop.fs.statistics.StreamStatisticNames;
import org.apache.hadoop.fs.statistics.impl.IOStatisticsBinding;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends to a file. {@code hflush} and {@code hsync} are the same: both return when all bytes are
 * on the disk of every replica and visible to readers.
 */
final class OnceFsOutputStream extends OutputStream
    implements Syncable, StreamCapabilities, IOStatisticsSource {
  private static final Logger LOG = LoggerFactory.getLogger(OnceFsOutputStream.class);

  private final Session session;
  private final String path;
  private final long fileId;
  private final long start;
  private final Appender appender;
  private final OutputStream out;
  private final Errors.Action sync;
  private final Errors.Action afterClose;
  private final Set<OnceFsOutputStream> open;
  private final AtomicLong bytesWritten = new AtomicLong();
  private final byte[] oneByte = new byte[1];
  private final LastBytes last = new LastBytes();
  private boolean closed;

  /** The failure to close a stream that was fenced after all its bytes were stored. */
  static final class LeaseLost extends IOException {
    private static final long serialVersionUID = 1L;

    LeaseLost(String path, OnceFsException cause) {
      super(
          path
              + ": the stream's bytes are stored, but its lease was recovered or taken by another"
              + " stream",
          cause);
    }
  }

  /**
   * @param start the length of the file before the stream's first byte
   * @param out writes through the appender, and closes it
   * @param sync waits until all that was written to {@code out} is durable
   * @param afterClose runs if {@code out} was closed without a failure
   * @param open the set that this stream leaves when it is closed
   */
  OnceFsOutputStream(
      Session session,
      FileInfo file,
      long start,
      Appender appender,
      OutputStream out,
      Errors.Action sync,
      Errors.Action afterClose,
      Set<OnceFsOutputStream> open) {
    this.session = session;
    this.path = file.path();
    this.fileId = file.id();
    this.start = start;
    this.appender = appender;
    this.out = out;
    this.sync = sync;
    this.afterClose = afterClose;
    this.open = open;
  }

  @Override
  public synchronized void write(int value) throws IOException {
    oneByte[0] = (byte) value;
    write(oneByte, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    checkOpen();
    session.run(path, () -> out.write(bytes, offset, length));
    bytesWritten.addAndGet(length);
    last.add(bytes, offset, length);
  }

  /** Does nothing on a closed stream, because wrappers flush when they are closed. */
  @Override
  public synchronized void flush() throws IOException {
    if (!closed) {
      session.run(path, out::flush);
    }
  }

  @Override
  public void hflush() throws IOException {
    hsync();
  }

  @Override
  public void hsync() throws IOException {
    checkOpen();
    session.run(path, sync);
  }

  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      open.remove(this);
      session.run(path, this::syncAndClose);
      session.run(path, afterClose);
    }
  }

  private void syncAndClose() throws IOException {
    long end = -1;
    try (out) {
      appender.flush();
      long acknowledged = appender.lastSequence();
      sync.run();
      // A record that is acknowledged now would have proved the lease.
      if (appender.lastSequence() == acknowledged) {
        checkLease();
      }
      if (last.endsWithinLine()) {
        end = findEnd();
      }
    }
    if (end >= bytesWritten.get()) {
      endRecord(end);
    }
  }

  /** Returns the offset after the stream's last byte, or -1 if it is unknown. */
  private long findEnd() {
    if (start == 0) {
      return bytesWritten.get();
    }
    try {
      // Other writers may have appended since the stream was opened.
      return appender.resolve(appender.lastSequence()) instanceof Resolution.Committed record
              && !record.truncated()
          ? record.offset() + record.length()
          : -1;
    } catch (OnceFsException failed) {
      LOG.debug("assuming that {} has had no other writer", path, failed);
      return start + bytesWritten.get();
    }
  }

  /** The bytes are durable already, so a failure of the cluster is only logged. */
  private void endRecord(long end) throws IOException {
    try {
      session.client().endRecord(fileId, end, last.toBytes());
    } catch (OnceFsException failed) {
      LOG.warn("{} is complete, but its last record is not ended: {}", path, failed.toString());
    }
  }

  /** Resolving a sequence fails if the writer was fenced. This one is never used. */
  private void checkLease() throws IOException {
    try {
      appender.resolve(Appender.SEQUENCE_MAX);
    } catch (WriterFenced | WriterExpired fenced) {
      throw new LeaseLost(path, fenced);
    } catch (QuotaExceeded | PermissionDenied | ReadOnly refused) {
      LOG.debug("{} is complete, but its lease cannot be checked", path, refused);
    }
  }

  @Override
  public boolean hasCapability(String capability) {
    return switch (capability.toLowerCase(Locale.ROOT)) {
      case "hflush", HSYNC, IOSTATISTICS -> true;
      default -> false;
    };
  }

  @Override
  public IOStatistics getIOStatistics() {
    return IOStatisticsBinding.dynamicIOStatistics()
        .withAtomicLongCounter(StreamStatisticNames.STREAM_WRITE_BYTES, bytesWritten)
        .build();
  }

  private synchronized void checkOpen() throws IOException {
    if (closed) {
      throw new IOException(path + ": " + FSExceptionMessages.STREAM_IS_CLOSED);
    }
  }
}
