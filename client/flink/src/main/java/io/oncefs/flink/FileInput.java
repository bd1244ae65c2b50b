package io.oncefs.flink;

import io.oncefs.client.OnceFsException;
import io.oncefs.client.ReadChannel;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.flink.core.fs.FSDataInputStream;

/**
 * Reads a file through a buffer that grows while reads are sequential. A seek makes it small again,
 * so that columnar formats and state backends fetch little more than they need.
 */
final class FileInput extends FSDataInputStream {
  private static final int FETCH_BYTES_MIN = 64 << 10;
  private static final int FETCH_BYTES_MAX = 4 << 20;

  private final ReadChannel channel;
  private final String path;
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private int fetchBytes = FETCH_BYTES_MIN;

  /** The file offset of the buffer's first byte. */
  private long bufferOffset;

  FileInput(ReadChannel channel, String path) {
    this.channel = channel;
    this.path = path;
  }

  @Override
  public long getPos() {
    return bufferOffset + buffer.position();
  }

  @Override
  public void seek(long position) throws IOException {
    if (position < 0) {
      throw new EOFException(path + ": cannot seek to the negative position " + position);
    }
    if (position >= bufferOffset && position - bufferOffset <= buffer.limit()) {
      buffer.position((int) (position - bufferOffset));
    } else {
      bufferOffset = position;
      buffer.limit(0);
      fetchBytes = FETCH_BYTES_MIN;
    }
  }

  @Override
  public long skip(long count) throws IOException {
    long available = count <= buffer.remaining() ? count : size() - getPos();
    long skipped = Math.max(0, Math.min(count, available));
    seek(getPos() + skipped);
    return skipped;
  }

  @Override
  public int read() throws IOException {
    return fill(1) ? buffer.get() & 0xFF : -1;
  }

  /** Returns fewer bytes than requested only at the end of the file. */
  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    int done = 0;
    while (done < length && fill(length - done)) {
      int count = Math.min(length - done, buffer.remaining());
      buffer.get(target, offset + done, count);
      done += count;
    }
    return done == 0 && length > 0 ? -1 : done;
  }

  @Override
  public int available() {
    return buffer.remaining();
  }

  @Override
  public void close() {
    channel.close();
  }

  private long size() throws IOException {
    try {
      return channel.size();
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    }
  }

  /** Refills the buffer if it is empty. Returns false at the end of the file. */
  private boolean fill(int wanted) throws IOException {
    if (buffer.hasRemaining()) {
      return true;
    }
    bufferOffset = getPos();
    int bytes = Math.min(Math.max(wanted, fetchBytes), FETCH_BYTES_MAX);
    if (buffer.capacity() < bytes) {
      buffer = ByteBuffer.allocate(bytes);
    }
    buffer.clear().limit(bytes);
    try {
      if (channel.read(buffer, bufferOffset) == bytes) {
        fetchBytes = 2 * bytes;
      }
    } catch (OnceFsException failed) {
      throw Failures.translate(failed, path);
    } finally {
      buffer.flip();
    }
    return buffer.hasRemaining();
  }
}
