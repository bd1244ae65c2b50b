package io.oncefs.ops.cli.bootstrap;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.cluster.PidFile;
import java.io.IOException;
import java.time.Duration;

/** A server that was asked to end. It is forgotten when it has, not before. */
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
      Await.until(name + " to end", told ? GRACE : Duration.ZERO, () -> noted.running().isEmpty());
      return true;
    } catch (Await.TookTooLong late) {
      return false;
    }
  }

  private CommandFailure stuck() {
    return new CommandFailure(
        ExitCode.UNAVAILABLE,
        name + " runs on: process " + process.pid() + " was killed, but has not ended yet",
        "the same line again");
  }

  private CommandFailure denied() {
    String owner = process.info().user().orElse("another user");
    return new CommandFailure(
        ExitCode.DENIED,
        name + " runs on: process " + process.pid() + " belongs to " + owner,
        "the same line as " + owner);
  }
}
