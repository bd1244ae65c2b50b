package io.oncefs.client;

/** The operation would exceed the quota of a directory. Nothing was changed. */
public final class QuotaExceeded extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final long quota;

  public QuotaExceeded(String message, long quota) {
    super(message);
    this.quota = quota;
  }

  /** Returns the quota, in names or in bytes as the message says. */
  public long quota() {
    return quota;
  }
}
