package io.oncefs.ops.cli.bootstrap;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.cluster.PidFile;
import java.io.IOException;
import java.time.Duration;

/** Waits for a server that was asked to stop. Its pid file is deleted only after it has exited. */
final class StoppingServer {
  private static final Duration GRACE = Duration.ofSeconds(15);

  private final String name;
  private final ProcessHandle process;
  private final PidFile pidFile;
  private final boolean terminated;

  /** Sends the process a termination signal. */
  StoppingServer(String name, ProcessHandle process, PidFile pidFile) {
    this.name = name;
    this.process = process;
    this.pidFile = pidFile;
    this.terminated = process.destroy();
  }

  /** Waits until the process has exited, and kills it after the grace period. */
  void await() throws IOException, InterruptedException, CommandFailure {
    if (!awaitExit(terminated)) {
      boolean killed = process.destroyForcibly();
      if (!awaitExit(killed)) {
        throw killed ? stuck() : denied();
      }
    }
    pidFile.delete();
  }

  /**
   * Returns whether the process has exited. Waits for the grace period only if it got the signal.
   */
  private boolean awaitExit(boolean signalled) throws InterruptedException {
    try {
      Await.until(
          name + " to stop", signalled ? GRACE : Duration.ZERO, () -> !PidFile.isRunning(process));
      return true;
    } catch (Await.TimedOut timeout) {
      return false;
    }
  }

  private CommandFailure stuck() {
    return new CommandFailure(
        ExitCode.UNAVAILABLE,
        name
            + " is still running: process "
            + process.pid()
            + " was killed, but has not exited yet",
        "repeat this command");
  }

  private CommandFailure denied() {
    String owner = process.info().user().orElse("another user");
    return new CommandFailure(
        ExitCode.DENIED,
        name + " is still running: process " + process.pid() + " belongs to " + owner,
        "repeat this command as " + owner);
  }
}
