package io.oncefs.master.log;

/**
 * Signals that a change of the voters is not allowed. The voters are unchanged, and a retry cannot
 * succeed.
 */
public final class VotersRefused extends LogException {
  private static final long serialVersionUID = 1L;

  public VotersRefused(String reason) {
    super(reason, null);
  }
}
