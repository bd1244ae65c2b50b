package io.oncefs.ops.cli.command;

import org.jspecify.annotations.Nullable;

/**
 * Ends a command with an exit code, a one-line message, and optionally a suggested next command.
 */
public final class CommandFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final ExitCode code;
  private final @Nullable String next;

  public CommandFailure(ExitCode code, String message) {
    this(code, message, null, null);
  }

  /**
   * Creates a failure with a suggestion.
   *
   * @param next the command to run next, or null if there is none
   */
  public CommandFailure(ExitCode code, String message, @Nullable String next) {
    this(code, message, next, null);
  }

  public CommandFailure(
      ExitCode code, String message, @Nullable String next, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
    this.next = next;
  }

  public ExitCode code() {
    return code;
  }

  public @Nullable String next() {
    return next;
  }
}
