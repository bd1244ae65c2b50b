package io.oncefs.client.core;

import java.util.Arrays;

/** Keeps the last bytes that a stream has written, as many as {@link RecordEnds} needs. */
public final class LastBytes {
  /** The last {@code count} elements are valid. */
  private final byte[] window = new byte[RecordEnds.TAIL_BYTES];

  private int count;

  public void add(byte[] bytes, int offset, int length) {
    int taken = Math.min(length, window.length);
    System.arraycopy(window, taken, window, 0, window.length - taken);
    System.arraycopy(bytes, offset + length - taken, window, window.length - taken, taken);
    count = Math.min(window.length, count + taken);
  }

  /** Returns whether there are bytes, and the last one is not a line feed. */
  public boolean endsWithinLine() {
    return count > 0 && window[window.length - 1] != '\n';
  }

  public byte[] toBytes() {
    return Arrays.copyOfRange(window, window.length - count, window.length);
  }
}
