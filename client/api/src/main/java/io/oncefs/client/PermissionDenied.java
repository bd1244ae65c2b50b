package io.oncefs.client;

/**
 * The cluster did not accept this client's identity, or the user lacks a role or a file permission.
 * Nothing was changed.
 */
public final class PermissionDenied extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public PermissionDenied(String message) {
    super(message);
  }
}
