package io.oncefs.client;

/** The path lies in a snapshot, which cannot be changed. Nothing was changed. */
public final class ReadOnly extends OnceFsException {
  private static final long serialVersionUID = 1L;

  public ReadOnly(String message) {
    super(message);
  }
}
