package io.oncefs.ops.cli.bootstrap;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.cluster.PidFile;
import java.io.IOException;
import java.time.Duration;

/** Waits for a server that was asked to stop. Its process is forgotten only after it has exited. */
final class StoppingServer {
  private static final Duration GRACE = Duration.ofSeconds(15);

  private final String name;
  private final ProcessHandle process;
  private final PidFile noted;
  private final boolean asked;

  /** Asks it. */
  StoppingServer(String name, ProcessHandle process, PidFile noted) {
    this.name = name;
    this.process = process;
    this.noted = noted;
    this.asked = process.destroy();
  }

  /** Returns when it has ended, which it is made to if it does not by itself. */
  void await() throws IOException, InterruptedException, CommandFailure {
    if (!hasEnded(asked)) {
      boolean killed = process.destroyForcibly();
      if (!hasEnded(killed)) {
        throw killed ? stuck() : denied();
      }
    }
    noted.delete();
  }

  /** In time, if it was told to. */
  private boolean hasEnded(boolean told) throws InterruptedException {
    try {
      Await.until(name + " to stop", told ? GRACE : Duration.ZERO, () -> noted.running().isEmpty());
      return true;
    } catch (Await.TookTooLong late) {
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
