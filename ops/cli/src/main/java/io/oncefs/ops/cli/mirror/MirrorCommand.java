package io.oncefs.ops.cli.mirror;

import io.oncefs.client.MirrorDifference;
import io.oncefs.client.MirrorInfo;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.MirrorPair;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.Retention;
import io.oncefs.client.RetentionInfo;
import io.oncefs.common.config.MasterList;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.config.Settings;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cluster.MasterProbe;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mirror}: keeps a copy of another cluster's directory tree. */
@Command(
    name = "mirror",
    description = "Keeps a copy of another cluster's directory, for a failover.")
public final class MirrorCommand {
  @Command(
      name = "run",
      description =
          "Runs a mirror in the foreground, until a failover. It turns around after a switchover or"
              + " a reversal. The usual options select the target cluster. The process keeps no"
              + " state, and a second one waits to take over.",
      footer = "oncefs mirror run --from east-1:9640,east-2:9640,east-3:9640 /logs /logs")
  int run(
      @Mixin ClusterOptions cluster,
      @Mixin SiteOptions from,
      @Option(
              names = "--bandwidth",
              paramLabel = "SIZE",
              defaultValue = "0",
              converter = Quantities.Rate.class,
              description =
                  "The most bytes to copy per second, such as 50M or 50MB/s. Default: no limit.")
          long bytesPerSecond,
      @Option(
              names = "--failback",
              description =
                  "The target was the source before: take its transaction names back to the"
                      + " source's sequences.")
          boolean failback,
      @Parameters(
              index = "0",
              paramLabel = "SOURCE",
              description = "The directory on the source cluster.")
          String source,
      @Parameters(
              index = "1",
              paramLabel = "TARGET",
              converter = ClusterPath.class,
              description =
                  "The directory on the target cluster. For a new mirror, it must be missing or"
                      + " empty.")
          String target)
      throws CommandFailure, OnceFsException {
    Settings settings = cluster.startDaemon();
    try (OnceFs targetFs = cluster.connect();
        OnceFs sourceFs = from.connect(settings)) {
      new MirrorRun(
              sourceFs,
              ClusterPath.normalize(source),
              targetFs,
              target,
              new MirrorOptions(bytesPerSecond, failback))
          .run();
    }
    return 0;
  }

  @Command(
      name = "switchover",
      description =
          "Makes the target the writable side and the source its mirror, without losing a record."
              + " Writers are refused in between. It takes the arguments of `mirror run`, which"
              + " must be running. Repeat it if it is interrupted.",
      footer = "oncefs mirror switchover --from east-1:9640,east-2:9640,east-3:9640 /logs /logs")
  int switchover(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Mixin SiteOptions from,
      @Option(
              names = "--timeout",
              paramLabel = "DURATION",
              defaultValue = "1m",
              converter = Quantities.Timeout.class,
              description =
                  "How long to wait for the mirror to catch up. The source is then writable again."
                      + " Default: ${DEFAULT-VALUE}.")
          Duration timeout,
      @Option(
              names = "--cancel",
              description = "Make the source writable again after an interrupted switchover.")
          boolean cancel,
      @Option(
              names = "--force",
              description = "With --cancel, do not ask the target, because that site is lost.")
          boolean force,
      @Parameters(
              index = "0",
              paramLabel = "SOURCE",
              description = "The directory on the source cluster.")
          String source,
      @Parameters(
              index = "1",
              paramLabel = "TARGET",
              converter = ClusterPath.class,
              description = "The mirror's directory on the target cluster.")
          String target)
      throws CommandFailure, OnceFsException {
    try (OnceFs targetFs = cluster.connect();
        OnceFs sourceFs = from.connect(cluster.clientSettings())) {
      MirrorPair pair = targetFs.mirrorPair(sourceFs, ClusterPath.normalize(source), target);
      if (cancel) {
        pair.cancelSwitchover(force);
        options.say("the source is writable");
      } else {
        pair.switchover(timeout, options::say);
        options.say("switched; point the writers to the target, which the source now mirrors");
      }
    }
    return 0;
  }

  @Command(
      name = "reverse",
      description =
          "After a failover, makes the old source a mirror of the promoted site. The usual options"
              + " select the old source. It copies only the difference, and moves the records that"
              + " only the old source has into /.oncefs-diverged. Repeat it if it is interrupted.",
      footer = "oncefs mirror reverse --from west-1:9640,west-2:9640,west-3:9640 /logs /logs")
  int reverse(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Mixin SiteOptions from,
      @Option(
              names = "--bandwidth",
              paramLabel = "SIZE",
              defaultValue = "0",
              converter = Quantities.Rate.class,
              description =
                  "The most bytes to copy per second, such as 50M or 50MB/s. Default: no limit.")
          long bytesPerSecond,
      @Parameters(
              index = "0",
              paramLabel = "SOURCE",
              description = "The promoted directory, on the cluster that --from names.")
          String source,
      @Parameters(
              index = "1",
              paramLabel = "TARGET",
              converter = ClusterPath.class,
              description = "The directory that was the source before the failover.")
          String target)
      throws CommandFailure, OnceFsException {
    try (OnceFs targetFs = cluster.connect();
        OnceFs sourceFs = from.connect(cluster.clientSettings())) {
      List<String> uncopied = sourceFs.uncopiedTransactionNames(ClusterPath.normalize(source));
      MirrorPair.Reversal reversal =
          targetFs
              .mirrorPair(sourceFs, ClusterPath.normalize(source), target)
              .reverse(bytesPerSecond, problem -> options.say("retrying: " + problem));
      options.confirm(
          "reversed, after copying "
              + reversal.copiedBytes()
              + " bytes; "
              + (reversal.diverged().isEmpty()
                  ? "this site had nothing that the other lacks"
                  : "what only this site had is in " + reversal.diverged()),
          Map.of("copiedBytes", reversal.copiedBytes(), "diverged", reversal.diverged()));
      if (!reversal.diverged().isEmpty()
          && targetFs.locks().list().stream()
              .anyMatch(each -> (each.path() + "/").startsWith(reversal.diverged() + "/"))) {
        options.say(
            "warning: the locked files there are whole, and include bytes that both sites have; the"
                + " attribute oncefs.diverged-at gives the offset of the first diverged byte");
      }
      warnOfUncopied(uncopied, options);
      options.say("to keep the copy current, start the mirror's process again");
    }
    return 0;
  }

  @Command(
      name = "verify",
      description =
          "Compares a mirror with its source, and lists what differs. It leaves out what is only"
              + " due to the lag. It exits with 10 if there are differences.",
      footer = "oncefs mirror verify --from east-1:9640,east-2:9640,east-3:9640 /logs /logs")
  int verify(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Mixin SiteOptions from,
      @Option(
              names = "--quick",
              description = "Compare names, lengths and properties, and read no bytes.")
          boolean quick,
      @Parameters(
              index = "0",
              paramLabel = "SOURCE",
              description = "The directory on the source cluster.")
          String source,
      @Parameters(
              index = "1",
              paramLabel = "TARGET",
              converter = ClusterPath.class,
              description = "The mirror's directory on the target cluster.")
          String target)
      throws CommandFailure, OnceFsException {
    List<MirrorDifference> differences;
    try (OnceFs targetFs = cluster.connect();
        OnceFs sourceFs = from.connect(cluster.clientSettings())) {
      differences =
          targetFs.mirrorPair(sourceFs, ClusterPath.normalize(source), target).verify(!quick);
    }
    print(differences, options);
    options.say(
        differences.isEmpty()
            ? "the copy equals its source"
            : differences.size() == 1 ? "1 entry differs" : differences.size() + " entries differ");
    return differences.isEmpty() ? 0 : ExitCode.UNHEALTHY.number();
  }

  private static void print(List<MirrorDifference> differences, OutputOptions options) {
    Grid grid = Grid.of("path", "difference", "detail");
    differences.forEach(
        each -> grid.row(each.path(), each.kind().name().toLowerCase(Locale.ROOT), each.detail()));
    if (!differences.isEmpty() || options.wantsJson()) {
      options.output().print(grid);
    }
  }

  @Command(
      name = "status",
      description =
          "Lists the mirrors into this cluster, with their lag. It does not contact their sources.")
  int status(@Mixin ClusterOptions cluster, @Mixin OutputOptions options)
      throws CommandFailure, OnceFsException {
    Grid grid =
        Grid.of(
            "path",
            "source",
            "state",
            "lagMs",
            "silentMs",
            "skippedBytes",
            "skippedEntries",
            "complete",
            "problem",
            "from",
            "warning");
    try (OnceFs fs = cluster.connect()) {
      for (MirrorInfo each : fs.mirrors()) {
        boolean ended =
            each.state() == MirrorInfo.State.PROMOTED || each.state() == MirrorInfo.State.SWITCHING;
        grid.row(
            each.path(),
            each.source(),
            each.state().name().toLowerCase(Locale.ROOT),
            ended ? null : millisSince(each.currentAsOf()),
            ended ? null : millisSince(each.lastHeartbeat()),
            each.skippedBytes(),
            each.skippedEntries(),
            each.complete(),
            each.problem(),
            each.sourceMasters(),
            each.warning());
      }
    }
    options.output().print(grid);
    return 0;
  }

  private static Long millisSince(Instant time) {
    return Math.max(0, new RealHost(new HaltOnFault()).clock().wallMillis() - time.toEpochMilli());
  }

  @Command(
      name = "promote",
      description =
          "Ends a mirror, and makes its tree writable, for a failover. It is refused while the"
              + " source runs; use `mirror switchover` then.")
  int promote(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Option(
              names = "--force",
              description =
                  "Promote it even if its source runs, if a directory has not been copied"
                      + " completely, or if a mirror within one cluster lacks named transactions.")
          boolean force,
      @Option(
              names = "--writers-stopped",
              description =
                  "Promote it although its source runs. You have stopped all writers there.")
          boolean writersStopped,
      @Option(
              names = "--dry-run",
              description =
                  "Change nothing, and say what would be missing. Exit with 5 if it would need"
                      + " --force.")
          boolean dryRun,
      @Parameters(
              paramLabel = "TARGET",
              converter = ClusterPath.class,
              description = "The mirror's directory.")
          String path)
      throws CommandFailure, OnceFsException, InterruptedException {
    try (OnceFs fs = cluster.connect()) {
      MirrorInfo before = mirrorAt(fs, path);
      List<String> uncopied = force || dryRun ? fs.uncopiedTransactionNames(path) : List.of();
      boolean splits = !force && !writersStopped && isSourceRunning(before, cluster);
      if (dryRun) {
        if (splits) {
          options.say(
              "the source is running, so use `oncefs mirror switchover`, or stop its writers and"
                  + " add --writers-stopped");
        }
        int status = preview(before, uncopied, force, options);
        return splits ? ExitCode.EXISTS.number() : status;
      } else if (splits) {
        throw new CommandFailure(
            ExitCode.EXISTS,
            "the source of " + path + " is running, so both sites would accept appends",
            "oncefs mirror switchover --help; or stop the source's writers, and add"
                + " --writers-stopped");
      }
      Retention copied = fs.retentions().get(path);
      if (writersStopped && !force) {
        fs.promoteMirrorOfStoppedWriters(path);
      } else {
        fs.promoteMirror(path, force);
      }
      for (MirrorInfo each : fs.mirrors()) {
        if (each.path().equals(path)) {
          options.say(
              before.complete() && each.skippedBytes() + each.skippedEntries() == 0
                  ? "promoted; it has everything that "
                      + each.source()
                      + " had at "
                      + each.currentAsOf()
                  : "promoted; the copy lacks some of what " + each.source() + " had");
        }
      }

      warnOfUncopied(uncopied, options);
      String aside = mirrorAt(fs, path).diverged();
      if (!aside.isEmpty() && !aside.equals(before.diverged())) {
        options.say("the files that were not copied completely are in " + aside);
      }
      noteExemption(fs, path, options);
      if (copied != null && !copied.equals(fs.retentions().get(path))) {
        options.say(
            "that exemption has replaced the retention that a user had set on "
                + path
                + "; the user can set it again after it is cleared");
      }
    }
    return 0;
  }

  /**
   * Returns whether a majority of the source's masters answers. The mirror's process may have
   * stopped, so its status cannot tell. A source with another CA answers too, by refusing the
   * connection.
   */
  private static boolean isSourceRunning(MirrorInfo mirror, ClusterOptions cluster)
      throws CommandFailure, InterruptedException {
    boolean follows =
        mirror.state() != MirrorInfo.State.PROMOTED
            && mirror.state() != MirrorInfo.State.PROMOTING
            && mirror.state() != MirrorInfo.State.SWITCHING;
    if (!follows || mirror.sourceMasters().isEmpty()) {
      return false;
    }
    List<String> masters = MasterList.parse(mirror.sourceMasters());
    try (MasterProbe probe = new MasterProbe(cluster.credentials())) {
      return probe.countAnswering(masters) > masters.size() / 2;
    }
  }

  private static void warnOfUncopied(List<String> names, OutputOptions options) {
    if (!names.isEmpty()) {
      options.say(
          "warning: the copy may lack commits of the following transaction names. Its source is in"
              + " the same cluster, so they still count as committed. Run the missing transactions"
              + " again under new names.");
      names.forEach(each -> options.say("  " + each));
    }
  }

  private static MirrorInfo mirrorAt(OnceFs fs, String path) throws OnceFsException {
    return fs.mirrors().stream()
        .filter(each -> each.path().equals(path))
        .findAny()
        .orElseThrow(() ->
            new NotFound(path + " is not the directory of a mirror; see `oncefs mirror status`"));
  }

  /** Says what a promotion would lack, as far as the target knows. */
  private static int preview(
      MirrorInfo mirror, List<String> uncopied, boolean force, OutputOptions options) {
    print(
        mirror.incomplete().stream()
            .map(each ->
                new MirrorDifference(
                    each, MirrorDifference.Kind.MISSING, "it is not copied completely"))
            .toList(),
        options);
    if (mirror.state() == MirrorInfo.State.PROMOTED) {
      options.say(mirror.path() + " is promoted already");
      return 0;
    } else if (mirror.state() == MirrorInfo.State.SWITCHING) {
      options.say(
          mirror.path()
              + " is in a switchover, and the other site may be writable; a promotion needs"
              + " --force");
    } else if (mirror.complete()) {
      options.say(
          "it would have everything that "
              + mirror.source()
              + " had at "
              + mirror.currentAsOf()
              + "; changes of the last "
              + millisSince(mirror.currentAsOf())
              + " ms may be missing");
    } else {
      options.say(
          "the copy is incomplete, so a promotion needs --force; `oncefs mirror verify` lists all"
              + " differences if the source runs");
    }

    if (mirror.skippedBytes() + mirror.skippedEntries() > 0) {
      options.say(
          "the mirror has skipped "
              + mirror.skippedBytes()
              + " trimmed bytes and "
              + mirror.skippedEntries()
              + " entries");
    }
    if (!mirror.problem().isEmpty()) {
      options.say("the mirror is failing: " + mirror.problem());
    }
    warnOfUncopied(uncopied, options);
    return (mirror.complete() && uncopied.isEmpty()) || force ? 0 : ExitCode.EXISTS.number();
  }

  /** Says so if the promoted tree is exempt from a retention above it. */
  private static void noteExemption(OnceFs fs, String path, OutputOptions options)
      throws OnceFsException {
    String parent = path.substring(0, Math.max(1, path.lastIndexOf('/')));
    if (fs.retention(path).equals(Optional.of(new RetentionInfo(Retention.FOREVER, path)))) {
      fs.retention(parent)
          .filter(above -> !above.retention().equals(Retention.FOREVER))
          .ifPresent(above ->
              options.say(
                  "the retention of "
                      + above.path()
                      + " does not apply to "
                      + path
                      + "; to apply it: oncefs retention clear "
                      + ShellQuote.of(path)));
    }
  }
}
