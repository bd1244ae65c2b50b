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

  /** A step that may fail. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException, InterruptedException, CommandFailure;
  }

  /** Runs a step, and returns whether it succeeded. */
  boolean tryRun(Step step) throws InterruptedException {
    try {
      step.run();
      return true;
    } catch (IOException | CommandFailure failure) {
      failures.add(FailureMapper.of(failure));
      return false;
    }
  }

  /** Records a failure that was found without running a step. */
  void addFailure(CommandFailure failure) {
    failures.add(failure);
  }

  /**
   * Fails unless all steps succeeded.
   *
   * @throws CommandFailure the first failure, with the others attached as suppressed exceptions
   */
  void throwIfAnyFailed() throws CommandFailure {
    if (failures.isEmpty()) {
      return;
    }
    CommandFailure first = failures.get(0);
    failures.stream().skip(1).forEach(first::addSuppressed);
    throw first;
  }
}
