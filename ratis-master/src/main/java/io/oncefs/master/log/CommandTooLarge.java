package io.oncefs.master.log;

/**
 * Signals that a command exceeds the size of a log entry. It was not logged, and a retry cannot
 * succeed.
 */
public final class CommandTooLarge extends LogException {
  private static final long serialVersionUID = 1L;

  public CommandTooLarge(int bytes, int limitBytes) {
    super("a command of " + bytes + " bytes exceeds the Raft log's limit of " + limitBytes, null);
  }
}
