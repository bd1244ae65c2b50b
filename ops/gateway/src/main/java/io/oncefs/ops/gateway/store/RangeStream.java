package io.oncefs.ops.gateway.store;

import io.oncefs.client.ReadChannel;
import io.oncefs.ops.gateway.store.S3Error.Code;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads a range of a file in pieces of a fixed size. */
public final class RangeStream extends InputStream {
  /** The size of a piece. */
  public static final int BUFFER_BYTES = 1 << 20;

  private final ReadChannel channel;
  private final long end;
  private final ByteBuffer buffer;
  private long position;

  /** Reads the first piece, so that most failures come before the response has begun. */
  public RangeStream(ReadChannel channel, long start, long end) throws IOException {
    this.channel = channel;
    this.position = start;
    this.end = end;
    this.buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, end - start)).flip();
    fill();
  }

  /** Returns whether there are more bytes. */
  private boolean fill() throws IOException {
    if (!buffer.hasRemaining() && position < end) {
      buffer.clear().limit((int) Math.min(buffer.capacity(), end - position));
      int count = channel.read(buffer, position);
      if (count < 0) {
        throw new S3Error(Code.ServiceUnavailable, "The object was truncated while it was read.");
      }
      position += count;
      buffer.flip();
    }
    return buffer.hasRemaining();
  }

  @Override
  public int read() throws IOException {
    return fill() ? buffer.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length > 0 && !fill()) {
      return -1;
    }
    int count = Math.min(length, buffer.remaining());
    buffer.get(target, offset, count);
    return count;
  }

  @Override
  public void close() {
    channel.close();
  }
}
