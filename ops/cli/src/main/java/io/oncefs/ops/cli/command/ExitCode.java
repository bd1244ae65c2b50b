package io.oncefs.ops.cli.command;

/** The exit codes of the commands. Scripts depend on the numbers, so they never change. */
public enum ExitCode {
  OK(0),
  FAILED(1),
  /** An argument, a path, the configuration or a size is invalid. Retrying does not help. */
  USAGE(2),
  NOT_FOUND(3),
  DENIED(4),
  /** The target already exists, or another precondition does not hold. */
  EXISTS(5),
  QUOTA_EXCEEDED(6),
  UNHEALTHY(10),
  /** A temporary failure. Retrying is safe and may help. */
  UNAVAILABLE(11),
  /** The operation may or may not have taken effect. */
  OUTCOME_UNKNOWN(12),
  /**
   * The reader of the output has exited. As with SIGPIPE, nothing is printed unless work was left
   * unfinished.
   */
  OUTPUT_CLOSED(141);

  private final int number;

  ExitCode(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }
}
