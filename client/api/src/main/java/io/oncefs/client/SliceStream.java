package io.oncefs.client;

import io.oncefs.common.Slice;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.Cleaner;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An input stream over bytes that arrive in slices. One thread reads, and any thread may close it.
 * If it is dropped without being closed, the garbage collector closes its source, which may hold
 * part of the client's read-ahead budget.
 */
abstract class SliceStream extends InputStream {
  private static final Cleaner CLEANER = Cleaner.create();

  private final Cleaner.Cleanable source;

  /** The unread slices. Null once the stream is closed, so that they can be collected. */
  private volatile @Nullable Deque<Slice> buffer = new ArrayDeque<>();

  private int offsetInSlice;
  private long position;

  /**
   * @param closeSource closes the source of the slices. It must not refer to this stream, or the
   *     stream is never collected.
   */
  SliceStream(Runnable closeSource) {
    this.source = CLEANER.register(this, closeSource);
  }

  /**
   * Returns the next slices, with at least one byte, or none at the end. Called when the buffer is
   * empty.
   */
  abstract List<Slice> nextSlices() throws OnceFsException;

  /** Returns how many bytes were read or skipped. */
  final long position() {
    return position;
  }

  /** Skips up to {@code count} buffered bytes, and returns how many it skipped. */
  final long skipBuffered(long count) throws ClientClosed {
    Deque<Slice> slices = slices();
    long left = count;
    for (Slice first = slices.peek(); first != null && left > 0; first = slices.peek()) {
      int step = (int) Math.min(left, first.length() - offsetInSlice);
      consume(slices, step);
      left -= step;
    }
    return count - left;
  }

  /** Advances the position without reading. The buffer must be empty. */
  final void advancePosition(long count) {
    position += count;
  }

  @Override
  public final int read() throws OnceFsException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public final int read(byte[] target, int offset, int length) throws OnceFsException {
    Objects.checkFromIndexSize(offset, length, target.length);
    Deque<Slice> slices = slices();
    if (length == 0) {
      return 0;
    }
    if (slices.isEmpty()) {
      slices.addAll(nextSlices());
    }
    Slice first = slices.peek();
    if (first == null) {
      return -1;
    }
    int count = Math.min(length, first.length() - offsetInSlice);
    first.slice(offsetInSlice, count).copyTo(target, offset);
    consume(slices, count);
    return count;
  }

  /** Writes each slice as it has arrived, without copying it into a buffer first. */
  @Override
  public final long transferTo(OutputStream out) throws IOException {
    long start = position;
    for (Deque<Slice> slices = slices();
        !slices.isEmpty() || slices.addAll(nextSlices());
        slices = slices()) {
      Slice first = slices.element();
      int count = first.length() - offsetInSlice;
      out.write(first.array(), first.arrayOffset() + offsetInSlice, count);
      consume(slices, count);
    }
    return position - start;
  }

  private void consume(Deque<Slice> slices, int count) {
    offsetInSlice += count;
    position += count;
    if (offsetInSlice == slices.element().length()) {
      slices.remove();
      offsetInSlice = 0;
    }
  }

  private Deque<Slice> slices() throws ClientClosed {
    Deque<Slice> slices = buffer;
    if (slices == null) {
      throw closed();
    }
    return slices;
  }

  static ClientClosed closed() {
    return new ClientClosed("the stream is closed");
  }

  @Override
  public final int available() {
    Deque<Slice> slices = buffer;
    if (slices == null) {
      return 0;
    }
    int bytes = -offsetInSlice;
    for (Slice each : slices) {
      bytes += each.length();
    }
    return bytes;
  }

  @Override
  public final void close() {
    buffer = null;
    source.clean();
  }
}
