package io.oncefs.client;

/**
 * The file was truncated below bytes that this reader has read or asks for. Open the file again.
 */
public final class Truncated extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final long length;

  public Truncated(String message, long length) {
    super(message);
    this.length = length;
  }

  /** Returns the length that the file was cut to. */
  public long length() {
    return length;
  }
}
