package io.oncefs.client;

/** The requested bytes were dropped from the head of the file by a trim or by retention. */
public final class Trimmed extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final long firstOffset;

  public Trimmed(String message, long firstOffset) {
    super(message);
    this.firstOffset = firstOffset;
  }

  /** Returns the first offset that can be read. */
  public long firstOffset() {
    return firstOffset;
  }
}
