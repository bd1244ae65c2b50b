package io.oncefs.ops.cli.file.edit;

import io.oncefs.client.LockInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.Retention;
import io.oncefs.client.RetentionInfo;
import io.oncefs.common.Durations;
import io.oncefs.common.Printable;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.file.ClusterOptions;
import java.io.Console;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lock}: protects the bytes of directory trees whose files still grow. */
@Command(name = "lock", description = "Protects the bytes of a tree that still grows.")
public final class LockCommand {
  @Command(
      name = "set",
      description =
          "Locks a directory, or changes the minimum age of its lock. Only a retention can then"
              + " remove bytes, and only those that have reached this age.",
      footer = "oncefs lock set /audit --min-age 1y")
  int set(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(paramLabel = "DIR", converter = ClusterPath.class, description = "A directory.")
          String path,
      @Option(
              names = "--min-age",
              required = true,
              paramLabel = "DURATION",
              converter = Quantities.Age.class,
              description = "Keep every byte for at least this long, such as 30d or 1y.")
          Duration age,
      @Option(
              names = "--then-delete",
              description =
                  "Also give the directory a retention of this age, which deletes the files that it"
                      + " has emptied. Older bytes are removed permanently.")
          boolean thenDelete,
      @Option(
              names = {"-y", "--yes"},
              description =
                  "Confirm that bytes may expire. Without a terminal, that needs this option.")
          boolean yes)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      LockInfo old = ownLock(fs.locks().protecting(path), path);
      LockInfo next = new LockInfo(path, age, old.fixedAge(), old.hold());
      if (thenDelete && !yes) {
        confirmDeletion(fs, next);
      }
      new LockChange(fs, options, old, next)
          .make(yes, () -> fs.locks().set(path, age), () -> report(fs, options, path));
      if (thenDelete) {
        return new RetentionCommand().expireAfter(cluster, options, path, age);
      } else if (fs.retention(path)
          .filter(each -> !each.retention().equals(Retention.FOREVER))
          .isEmpty()) {
        options.say(
            "nothing expires without a retention; to remove older bytes: oncefs retention set "
                + ShellQuote.of(path)
                + " --max-age "
                + Durations.format(age));
      }
    }
    return 0;
  }

  @Command(
      name = "fix",
      description = "Makes the minimum age of a lock permanent. This cannot be undone.")
  int fix(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(paramLabel = "DIR", converter = ClusterPath.class, description = "A directory.")
          String path,
      @Option(
              names = {"-y", "--yes"},
              description = "Do not ask for confirmation.")
          boolean yes)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      Duration age = ownLock(fs.locks().protecting(path), path).minAge();
      if (age.isZero()) {
        throw new CommandFailure(
            ExitCode.EXISTS,
            path + " has no lock of its own with a minimum age",
            "oncefs lock set " + ShellQuote.of(path) + " --min-age 1y");
      }
      if (!yes) {
        confirm(
            "fixing a lock cannot be undone: not even an administrator can then remove a byte from "
                + Printable.of(path)
                + " before it is "
                + Durations.spell(age)
                + " old");
      }
      fs.locks().fix(path, age);
      report(fs, options, path);
    }
    return 0;
  }

  /** Asks on a terminal. A script must confirm with the option. */
  @SuppressWarnings("SystemConsoleNull") // Since Java 25, it can be null again.
  private static void confirm(String warning) throws CommandFailure {
    Console console = System.console();
    String answer =
        console == null || !console.isTerminal()
            ? null
            : console.readLine("%s%nType yes to fix it: ", warning);
    if (answer == null) {
      throw new CommandFailure(ExitCode.USAGE, warning, "repeat this command with --yes");
    } else if (!answer.strip().equalsIgnoreCase("yes")) {
      throw new CommandFailure(ExitCode.USAGE, "the lock was not fixed");
    }
  }

  @Command(
      name = "lift",
      description =
          "Removes the lock of a directory, unless it has a hold. A fixed lock can be lifted only"
              + " from an empty directory.")
  int lift(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(paramLabel = "DIR", converter = ClusterPath.class, description = "A directory.")
          String path,
      @Option(
              names = {"-y", "--yes"},
              description =
                  "Confirm that bytes may expire. Without a terminal, that needs this option.")
          boolean yes)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      LockInfo old = ownLock(fs.locks().protecting(path), path);
      new LockChange(
              fs, options, old, new LockInfo(path, Duration.ZERO, old.fixedAge(), old.hold()))
          .make(yes, () -> fs.locks().lift(path), () -> report(fs, options, path));
    }
    return 0;
  }

  @Command(
      name = "hold",
      description =
          "Locks a directory so that not even a retention removes anything, until the hold is"
              + " released.")
  int hold(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(paramLabel = "DIR", converter = ClusterPath.class, description = "A directory.")
          String path)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      fs.locks().hold(path);
      report(fs, options, path);
    }
    return 0;
  }

  @Command(name = "release", description = "Ends the hold of a directory. Its minimum age stays.")
  int release(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(paramLabel = "DIR", converter = ClusterPath.class, description = "A directory.")
          String path,
      @Option(
              names = {"-y", "--yes"},
              description =
                  "Confirm that bytes may expire. Without a terminal, that needs this option.")
          boolean yes)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      LockInfo old = ownLock(fs.locks().protecting(path), path);
      new LockChange(fs, options, old, new LockInfo(path, old.minAge(), old.fixedAge(), false))
          .make(yes, () -> fs.locks().release(path), () -> report(fs, options, path));
    }
    return 0;
  }

  @Command(
      name = "ls",
      description =
          "Lists the locks of the directories that you may read, or the locks that protect one"
              + " path.")
  int list(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(
              arity = "0..1",
              paramLabel = "PATH",
              converter = ClusterPath.class,
              description = "A file or directory.")
          @Nullable String path)
      throws CommandFailure, OnceFsException {
    Grid grid = Grid.of("minAgeMs", "fixedAgeMs", "hold", "path");
    try (OnceFs fs = cluster.connect()) {
      for (LockInfo each : path == null ? fs.locks().list() : fs.locks().protecting(path)) {
        grid.row(millisOf(each.minAge()), millisOf(each.fixedAge()), each.hold(), each.path());
      }
    }
    options.output().print(grid);
    return 0;
  }

  private static @Nullable Long millisOf(Duration age) {
    return age.isZero() ? null : age.toMillis();
  }

  private static LockInfo ownLock(List<LockInfo> locks, String path) {
    return locks.stream()
        .filter(each -> each.path().equals(path))
        .findAny()
        .orElse(new LockInfo(path, Duration.ZERO, Duration.ZERO, false));
  }

  /** Prints the lock that the directory has now, and names the locks above and below it. */
  private static void report(OnceFs fs, OutputOptions options, String path) throws OnceFsException {
    List<LockInfo> locks = fs.locks().protecting(path);
    LockInfo own = ownLock(locks, path);
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("minAgeMs", millisOf(own.minAge()));
    fields.put("fixedAgeMs", millisOf(own.fixedAge()));
    fields.put("hold", own.hold());
    fields.put("path", path);
    options.confirm(path + ": " + own.describe(), fields);
    Stream.concat(
            locks.stream(),
            fs.locks().list().stream()
                .filter(each -> path.equals("/") || each.path().startsWith(path + "/")))
        .filter(each -> !each.path().equals(path))
        .forEach(each ->
            options.say("the lock of " + each.path() + " still applies: " + each.describe()));
  }

  /** Asks before the lock is changed, so that a refusal leaves nothing half done. */
  private static void confirmDeletion(OnceFs fs, LockInfo lock)
      throws CommandFailure, OnceFsException {
    Retention wanted = new Retention(lock.minAge(), 0, true);
    Retention old =
        fs.retention(lock.path()).map(RetentionInfo::retention).orElse(Retention.FOREVER);
    Optional<String> due =
        wanted.keepsAtLeast(old)
            ? Optional.empty()
            : new DueBytes(fs, lock.path()).with(lock).with(wanted).describe();
    if (due.isPresent()) {
      Confirmation.require(
          "the lock", "its retention would permanently remove " + due.get() + " now");
    }
  }
}
