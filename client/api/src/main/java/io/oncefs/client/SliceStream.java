package io.oncefs.client;

import io.oncefs.common.Slice;
import java.io.InputStream;
import java.lang.ref.Cleaner;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Bytes that come in slices. For one thread; any other may close it. For one that is dropped
 * without that the garbage collector ends what it reads from: that may have taken room for reading
 * ahead, which all streams of a client share.
 */
abstract class SliceStream extends InputStream {
  private static final Cleaner DROPPED = Cleaner.create();

  private final Cleaner.Cleanable source;

  /** Null once this is closed: what was not read is not kept. */
  private volatile @Nullable Deque<Slice> here = new ArrayDeque<>();

  private int used;
  private long position;

  /**
   * @param end of what the slices come from; must not lead to this stream, or it never becomes
   *     garbage
   */
  SliceStream(Runnable end) {
    this.source = DROPPED.register(this, end);
  }

  /** The next slices, at least one byte; none at the end. Asked for when all before are read. */
  abstract List<Slice> more() throws OnceFsException;

  /** How many bytes were read or skipped. */
  final long position() {
    return position;
  }

  /** Passes over bytes that are here; returns how many. */
  final long pass(long count) throws ClientClosed {
    Deque<Slice> waiting = waiting();
    long left = count;
    for (Slice first = waiting.peek(); first != null && left > 0; first = waiting.peek()) {
      int step = (int) Math.min(left, first.length() - used);
      use(waiting, step);
      left -= step;
    }
    return count - left;
  }

  /** Goes on so many bytes behind where it is, when all that was here has been passed. */
  final void jump(long count) {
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
    Deque<Slice> waiting = waiting();
    if (length == 0) {
      return 0;
    }
    if (waiting.isEmpty()) {
      waiting.addAll(more());
    }
    Slice first = waiting.peek();
    if (first == null) {
      return -1;
    }
    int count = Math.min(length, first.length() - used);
    first.slice(used, count).copyTo(target, offset);
    use(waiting, count);
    return count;
  }

  private void use(Deque<Slice> waiting, int count) {
    used += count;
    position += count;
    if (used == waiting.element().length()) {
      waiting.remove();
      used = 0;
    }
  }

  private Deque<Slice> waiting() throws ClientClosed {
    Deque<Slice> waiting = here;
    if (waiting == null) {
      throw closed();
    }
    return waiting;
  }

  static ClientClosed closed() {
    return new ClientClosed("the stream is closed");
  }

  @Override
  public final int available() {
    Deque<Slice> waiting = here;
    if (waiting == null) {
      return 0;
    }
    int bytes = -used;
    for (Slice each : waiting) {
      bytes += each.length();
    }
    return bytes;
  }

  @Override
  public final void close() {
    here = null;
    source.clean();
  }
}
