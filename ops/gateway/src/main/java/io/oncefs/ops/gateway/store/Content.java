package io.oncefs.ops.gateway.store;

import java.io.InputStream;

/** The bytes of an upload. Reading its end fails if they are not what the client announced. */
public abstract class Content extends InputStream {
  /** Returns the number of bytes that the client announced. */
  public abstract long length();

  /** Returns the digests, once the end was read. */
  public abstract Digests digests();
}
