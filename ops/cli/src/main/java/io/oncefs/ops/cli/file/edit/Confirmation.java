package io.oncefs.ops.cli.file.edit;

import io.oncefs.common.Printable;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import java.io.Console;

/** Asks before a change that makes stored bytes expire. */
final class Confirmation {
  private Confirmation() {}

  /**
   * Returns if the user at a terminal agrees. Without a terminal, only {@code --yes} can agree.
   *
   * @param subject what would be changed, such as "the lock"
   */
  @SuppressWarnings("SystemConsoleNull") // Since Java 25, it can be null again.
  static void require(String subject, String consequence) throws CommandFailure {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          subject + " was not changed: " + consequence,
          "add --yes to confirm that");
    }
    String answer = console.readLine("%s%nType yes to continue: ", Printable.of(consequence));
    if (answer == null || !answer.strip().equalsIgnoreCase("yes")) {
      throw new CommandFailure(ExitCode.USAGE, subject + " was not changed");
    }
  }
}
