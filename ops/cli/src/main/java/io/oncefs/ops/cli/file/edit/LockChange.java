package io.oncefs.ops.cli.file.edit;

import io.oncefs.client.LockInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.common.Durations;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import java.util.Optional;

/**
 * Changes a lock. If that weakens it, the user learns what will expire and how to undo the change.
 * The user must confirm that first.
 *
 * @param next the lock that the directory will have
 */
record LockChange(OnceFs fs, OutputOptions options, LockInfo old, LockInfo next) {
  /** A request to the cluster. */
  interface Step {
    void run() throws OnceFsException;
  }

  /**
   * @param confirmed whether the user has passed {@code --yes}
   * @param report prints the new lock
   */
  void make(boolean confirmed, Step change, Step report) throws CommandFailure, OnceFsException {
    Optional<String> warning = weakens() ? warning() : Optional.empty();
    if (warning.isPresent() && !confirmed) {
      Confirmation.require("the lock", warning.get());
    }
    change.run();
    report.run();
    if (warning.isPresent()) {
      options.say(warning.get());
    }
    if (weakens()) {
      options.say("to undo this: " + undo());
    }
  }

  /** The masters refuse an age below the fixed one, so no question is needed for that. */
  private boolean weakens() {
    return next.minAge().compareTo(old.fixedAge()) >= 0
        && (old.hold() ? !next.hold() : next.minAge().compareTo(old.minAge()) < 0);
  }

  private Optional<String> warning() throws OnceFsException {
    return new DueBytes(fs, old.path())
        .with(next)
        .describe()
        .map(due ->
            "in "
                + old.path()
                + ", a retention will permanently remove "
                + due
                + " after oncefs.master.lock-grace, which is an hour by default");
  }

  private String undo() {
    String path = ShellQuote.of(old.path());
    return old.hold()
        ? "oncefs lock hold " + path
        : "oncefs lock set " + path + " --min-age " + Durations.format(old.minAge());
  }
}
