package io.oncefs.ops.cli.bootstrap;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.FailureMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs steps that do not depend on each other. Every step is tried, and failures are reported at
 * the end.
 */
final class IndependentSteps {
  private final List<CommandFailure> failures = new ArrayList<>();

  /** One of them. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException, InterruptedException, CommandFailure;
  }

  /** Tries it; returns whether it succeeded. */
  boolean succeeds(Step step) throws InterruptedException {
    try {
      step.run();
      return true;
    } catch (IOException | CommandFailure failure) {
      failures.add(FailureMapper.of(failure));
      return false;
    }
  }

  /** Counts what is known to have failed. */
  void failed(CommandFailure failure) {
    failures.add(failure);
  }

  /**
   * Ends the command unless all succeeded.
   *
   * @throws CommandFailure the first one; the others are suppressed by it, and reported with it
   */
  void requireAll() throws CommandFailure {
    if (failures.isEmpty()) {
      return;
    }
    CommandFailure first = failures.get(0);
    failures.stream().skip(1).forEach(first::addSuppressed);
    throw first;
  }
}
