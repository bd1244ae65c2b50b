package io.oncefs.client;

/**
 * The cluster did not accept this client's identity, or the user lacks a role or a file permission.
 * It is also thrown for a file in {@linkplain #isRefusedByMirror a mirror} whose last chunk is
 * open. Nothing was changed.
 */
public final class PermissionDenied extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Whether the path is in a mirror. */
  private final boolean inMirror;

  /** Creates the exception with a message. */
  public PermissionDenied(String message) {
    this(message, false);
  }

  PermissionDenied(String message, boolean inMirror) {
    super(message);
    this.inMirror = inMirror;
  }

  @Override
  public boolean isRefusedByMirror() {
    return inMirror;
  }
}
