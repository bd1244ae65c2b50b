package io.oncefs.client;

/**
 * The operation needs a newer version of some servers, or a higher feature level. Nothing was
 * changed. The message names the servers to upgrade and the command to run.
 */
public final class UpgradeRequired extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public UpgradeRequired(String message) {
    super(message);
  }
}
