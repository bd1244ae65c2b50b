package io.oncefs.ops.cli.command;

import io.oncefs.ops.text.Counted;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Lets a command continue with its other paths after one has failed, as {@code rm} and {@code cp}
 * do. It is thread-safe.
 */
public final class PathFailures {
  private static final int SHOWN_MAX = 100;

  /** These would affect the remaining paths too. */
  private static final Set<ExitCode> FATAL = Set.of(ExitCode.UNAVAILABLE, ExitCode.OUTCOME_UNKNOWN);

  private final List<CommandFailure> shown = new ArrayList<>();
  private long count;
  private boolean stopped;

  /** The work for one path. */
  public interface Step {
    void run() throws IOException, CommandFailure;
  }

  /** The work for each of several paths. */
  public interface Action {
    void run(String path) throws IOException, CommandFailure;
  }

  /** Runs the action for each path, and then fails if any of them did. */
  public static void forEach(List<String> paths, Action action) throws CommandFailure {
    PathFailures failures = new PathFailures();
    paths.forEach(path -> failures.attempt(path, () -> action.run(path)));
    failures.throwIfAny();
  }

  /** Runs a step and records its failure. Does nothing once the cluster was found unavailable. */
  public void attempt(String path, Step step) {
    attempt(List.of(path), step);
  }

  /** Runs a step that involves several paths, such as the source and the target of a copy. */
  public void attempt(List<String> paths, Step step) {
    if (!isStopped()) {
      collect(paths, step);
    }
  }

  /**
   * Records the outcome of a change that was sent in a batch, even if the command has stopped
   * since.
   */
  public void collect(List<String> paths, Step outcome) {
    try {
      outcome.run();
    } catch (IOException | CommandFailure | IllegalArgumentException failed) {
      add(FailureMapper.of(failed, paths));
    }
  }

  private synchronized boolean isStopped() {
    return stopped;
  }

  /**
   * Records a failure. An unknown outcome decides the exit code, and an outage is shown only once.
   */
  public synchronized void add(CommandFailure failure) {
    count++;
    boolean fatal = FATAL.contains(failure.code());
    if (fatal
        && (!stopped
            || (failure.code() == ExitCode.OUTCOME_UNKNOWN
                && shown.get(0).code() != ExitCode.OUTCOME_UNKNOWN))) {
      stopped = true;
      shown.add(0, failure);
    } else if (shown.size() < SHOWN_MAX && failure.code() != ExitCode.UNAVAILABLE) {
      shown.add(failure);
    }
  }

  public synchronized long count() {
    return count;
  }

  /** Throws the failure that stopped the command, or else the first, with the others attached. */
  public synchronized void throwIfAny() throws CommandFailure {
    if (shown.isEmpty()) {
      return;
    }
    CommandFailure first = shown.get(0);
    shown.stream().skip(1).forEach(first::addSuppressed);
    if (count > shown.size()) {
      first.addSuppressed(
          new CommandFailure(
              first.code(), Counted.of(count - shown.size(), "more path") + " failed"));
    }
    throw first;
  }
}
