package io.oncefs.client;

/** The file is final, so it cannot be appended to or truncated. Nothing was changed. */
public final class FileFinished extends OnceFsException {
  private static final long serialVersionUID = 1L;

  public FileFinished(String message) {
    super(message);
  }
}
