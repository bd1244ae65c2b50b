package io.oncefs.ops.gateway.store;

import java.io.InputStream;

/** The bytes of an upload. Reading its end fails if they are not what the client announced. */
public abstract class Content extends InputStream {
  /** How many bytes of an upload may be unacknowledged, unless it has reserved more memory. */
  public static final int WINDOW_BYTES = 4 << 20;

  private int windowBytes = WINDOW_BYTES;

  public void setWindowBytes(int bytes) {
    windowBytes = bytes;
  }

  int windowBytes() {
    return windowBytes;
  }

  /** Returns the number of bytes that the client announced. */
  public abstract long length();

  /** Returns the digests, once the end was read. */
  public abstract Digests digests();
}
