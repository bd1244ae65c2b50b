package io.oncefs.client;

/**
 * The path lies in a snapshot or {@linkplain #isRefusedByMirror a mirror}, which cannot be changed.
 * Nothing was changed.
 */
public final class ReadOnly extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Whether the path is in a mirror. */
  private final boolean inMirror;

  public ReadOnly(String message) {
    this(message, false);
  }

  ReadOnly(String message, boolean inMirror) {
    super(message);
    this.inMirror = inMirror;
  }

  @Override
  public boolean isRefusedByMirror() {
    return inMirror;
  }
}
