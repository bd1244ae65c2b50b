package io.oncefs.ops.cli.file.edit;

import io.oncefs.client.LockInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.Retention;
import io.oncefs.client.RetentionInfo;
import io.oncefs.common.Durations;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.HumanSize;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.file.ClusterOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code retention}: manages the maximum age and size of files. */
@Command(name = "retention", description = "Limits the age or size of files by trimming them.")
public final class RetentionCommand {
  @Command(
      name = "set",
      description =
          "Sets the retention of a file, or of all files below a directory. It replaces the earlier"
              + " setting, unless you pass --merge. Data beyond a limit is dropped permanently, in"
              + " whole chunks.",
      footer = "oncefs retention set /logs --max-age 7d --max-size 10G")
  int set(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(
              paramLabel = "PATH",
              converter = ClusterPath.class,
              description = "A file or directory.")
          String path,
      @Option(
              names = "--max-age",
              paramLabel = "DURATION",
              converter = Quantities.Age.class,
              description = "Drop data that is older than this, such as 12h or 7d.")
          @Nullable Duration age,
      @Option(
              names = "--max-size",
              paramLabel = "SIZE",
              converter = Quantities.Bytes.class,
              description = "Keep about this much of each file, such as 512M.")
          @Nullable Long bytes,
      @Option(
              names = "--delete-emptied",
              description =
                  "Move a file to the trash when all its bytes have expired, and also the"
                      + " directories that this empties. The file then forgets its writers, so one"
                      + " that returns later can store its expired records again.")
          boolean deleteEmptied,
      @Option(
              names = "--forever",
              description = "Keep everything, whatever a parent directory says.")
          boolean forever,
      @Option(
              names = "--merge",
              description = "Keep the current value of each setting that is not given.")
          boolean merge,
      @Option(
              names = {"-y", "--yes"},
              description =
                  "Confirm that stored bytes may expire at once. Without a terminal, that needs"
                      + " this option.")
          boolean yes)
      throws CommandFailure, OnceFsException {
    if (forever == (age != null || bytes != null || deleteEmptied)) {
      throw new CommandFailure(
          ExitCode.USAGE, "give --max-age, --max-size or both, or else --forever");
    }
    if (forever && merge) {
      throw new CommandFailure(ExitCode.USAGE, "--forever cannot be combined with --merge");
    }
    if ((age != null && age.toMillis() == 0) || (bytes != null && bytes == 0)) {
      throw new CommandFailure(
          ExitCode.USAGE, "a limit must be above 0; leave it out for no limit");
    }
    try (OnceFs fs = cluster.connect()) {
      Retention old =
          (merge ? fs.retention(path) : visibleRetention(fs, path))
              .map(RetentionInfo::retention)
              .orElse(Retention.FOREVER);
      Retention base = merge ? old : Retention.FOREVER;
      if (deleteEmptied && age == null && base.maxAge().isZero()) {
        throw new CommandFailure(ExitCode.USAGE, "--delete-emptied needs --max-age");
      }
      Retention wanted =
          new Retention(
              age == null ? base.maxAge() : age,
              bytes == null ? base.maxBytes() : bytes,
              deleteEmptied || base.deletesEmptied());
      Optional<String> due = forever ? Optional.empty() : dueBytes(fs, path, wanted);
      if (due.isPresent() && !yes && !wanted.keepsAtLeast(old)) {
        Confirmation.require("the retention", "it would permanently remove " + due.get() + " now");
      }
      fs.setRetention(path, wanted);
      options.say(path + ": " + describe(wanted));
      due.ifPresent(each -> options.say("this permanently removes " + each + " now"));
      for (LockInfo each : forever ? List.<LockInfo>of() : fs.locks().protecting(path)) {
        if (each.hold() || wanted.maxBytes() > 0 || wanted.maxAge().compareTo(each.minAge()) < 0) {
          options.say(
              "warning: the lock of "
                  + each.path()
                  + " ("
                  + each.describe()
                  + ") keeps bytes beyond these limits");
        }
      }
      if (!forever && wanted.maxAge().isZero() && !old.maxAge().isZero()) {
        warnOfDroppedLimit(options, path, "--max-age " + Quantities.format(old.maxAge()));
      }
      if (!forever && wanted.maxBytes() == 0 && old.maxBytes() != 0) {
        warnOfDroppedLimit(options, path, "--max-size " + old.maxBytes());
      }
      if (!wanted.maxAge().isZero() && !wanted.deletesEmptied() && old.deletesEmptied()) {
        warnOfDroppedLimit(options, path, "--delete-emptied");
      }
    }
    return 0;
  }

  /** Acts like {@code retention set PATH --max-age AGE --delete-emptied --yes}. */
  int expireAfter(ClusterOptions cluster, OutputOptions options, String path, Duration age)
      throws CommandFailure, OnceFsException {
    return set(
        cluster,
        options,
        path,
        age,
        null,
        /* deleteEmptied= */ true,
        /* forever= */ false,
        /* merge= */ false,
        /* yes= */ true);
  }

  private static Optional<String> dueBytes(OnceFs fs, String path, Retention wanted)
      throws OnceFsException {
    try {
      return new DueBytes(fs, path).with(wanted).describe();
    } catch (PermissionDenied unreadable) {
      return Optional.of("any bytes beyond its limits");
    }
  }

  private static String describe(Retention limits) {
    List<String> parts = new ArrayList<>();
    if (!limits.maxAge().isZero()) {
      parts.add("maximum age " + Durations.spell(limits.maxAge()));
    }
    if (limits.maxBytes() > 0) {
      parts.add("maximum size " + new HumanSize(limits.maxBytes()).withUnit() + " for each file");
    }
    if (limits.deletesEmptied()) {
      parts.add("emptied files are deleted");
    }
    return parts.isEmpty() ? "nothing expires" : String.join(", ", parts);
  }

  /** An owner may change the retention of a path that it cannot read. */
  private static Optional<RetentionInfo> visibleRetention(OnceFs fs, String path)
      throws OnceFsException {
    try {
      return fs.retention(path);
    } catch (PermissionDenied unreadable) {
      return Optional.empty();
    }
  }

  private static void warnOfDroppedLimit(OutputOptions options, String path, String limit) {
    options.say(
        "warning: "
            + limit
            + " no longer applies to "
            + path
            + "; to bring it back: oncefs retention set --merge "
            + ShellQuote.of(path)
            + " "
            + limit);
  }

  @Command(
      name = "show",
      description = "Shows the retention that applies to a path, and where it is set.")
  int show(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Mixin SizeOptions sizes,
      @Parameters(
              paramLabel = "PATH",
              converter = ClusterPath.class,
              description = "A file or directory.")
          String path)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      Optional<RetentionInfo> found = fs.retention(path);
      Retention limits = found.map(RetentionInfo::retention).orElse(Retention.FOREVER);
      Map<String, @Nullable Object> fields = new LinkedHashMap<>();
      fields.put("path", path);
      fields.put("maxAgeMs", limits.maxAge().isZero() ? null : limits.maxAge().toMillis());
      fields.put(
          "maxBytes", limits.maxBytes() == 0 ? null : sizes.cell(limits.maxBytes(), options));
      fields.put("setAt", found.map(RetentionInfo::path).orElse(null));
      fields.put("deletesEmptied", limits.deletesEmptied());
      options.output().print(fields);
    }
    return 0;
  }

  @Command(
      name = "ls",
      description =
          "Lists the retentions that are set on paths that you may read. One without limits keeps"
              + " everything.")
  int list(@Mixin ClusterOptions cluster, @Mixin OutputOptions options, @Mixin SizeOptions sizes)
      throws CommandFailure, OnceFsException {
    Grid grid = Grid.of("maxAge", "maxAgeMs", "maxBytes", "path", "deletesEmptied");
    try (OnceFs fs = cluster.connect()) {
      fs.retentions()
          .forEach((path, limits) ->
              grid.row(
                  limits.maxAge().isZero() ? null : Quantities.format(limits.maxAge()),
                  limits.maxAge().isZero() ? null : limits.maxAge().toMillis(),
                  limits.maxBytes() == 0 ? null : sizes.cell(limits.maxBytes(), options),
                  path,
                  limits.deletesEmptied()));
    }
    options.output().print(grid);
    return 0;
  }

  @Command(
      name = "clear",
      description = "Removes the retention of a path, so that it inherits its parent's.")
  int clear(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(
              paramLabel = "PATH",
              converter = ClusterPath.class,
              description = "A file or directory.")
          String path)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      fs.clearRetention(path);
      visibleRetention(fs, path)
          .filter(inherited -> !inherited.retention().equals(Retention.FOREVER))
          .ifPresent(inherited ->
              options.say(
                  "the retention of "
                      + inherited.path()
                      + " applies to "
                      + path
                      + "; to keep everything: oncefs retention set --forever "
                      + ShellQuote.of(path)));
    }
    return 0;
  }
}
