package io.oncefs.hadoop;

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

/**
 * Appends to a file. {@code hflush} and {@code hsync} are the same: both return when all bytes are
 * on the disk of every replica and visible to readers.
 */
final class OnceFsOutputStream extends OutputStream
    implements Syncable, StreamCapabilities, IOStatisticsSource {
  private final String path;
  private final OutputStream out;
  private final Errors.Action sync;
  private final Errors.Action afterClose;
  private final Set<OnceFsOutputStream> open;
  private final AtomicLong bytesWritten = new AtomicLong();
  private final byte[] oneByte = new byte[1];
  private boolean closed;

  /**
   * @param sync waits until all that was written to {@code out} is durable
   * @param afterClose runs if {@code out} was closed without a failure
   * @param open the set that this stream leaves when it is closed
   */
  OnceFsOutputStream(
      String path,
      OutputStream out,
      Errors.Action sync,
      Errors.Action afterClose,
      Set<OnceFsOutputStream> open) {
    this.path = path;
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
    Errors.run(path, () -> out.write(bytes, offset, length));
    bytesWritten.addAndGet(length);
  }

  /** Does nothing on a closed stream, because wrappers flush when they are closed. */
  @Override
  public synchronized void flush() throws IOException {
    if (!closed) {
      Errors.run(path, out::flush);
    }
  }

  @Override
  public void hflush() throws IOException {
    hsync();
  }

  @Override
  public void hsync() throws IOException {
    checkOpen();
    Errors.run(path, sync);
  }

  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      open.remove(this);
      Errors.run(path, out::close);
      Errors.run(path, afterClose);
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
