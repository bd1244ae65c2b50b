package io.oncefs.ops.cli.mirror;

import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorInfo;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.Retention;
import io.oncefs.client.RetentionInfo;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.config.Settings;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mirror}: keeps a copy of another cluster's directory tree. */
@Command(
    name = "mirror",
    mixinStandardHelpOptions = true,
    description = "Keeps a copy of another cluster's directory, for a failover.")
public final class MirrorCommand {
  @Command(
      name = "run",
      mixinStandardHelpOptions = true,
      description =
          "Runs a mirror in the foreground, until it is promoted. The usual options select the"
              + " target cluster. The process keeps no state, and a second one waits to take over.",
      footer = "oncefs mirror run --from east-1:9640,east-2:9640,east-3:9640 /logs /logs")
  int run(
      @Mixin ClusterOptions cluster,
      @Option(
              names = "--from",
              required = true,
              paramLabel = "HOST:PORT,...",
              description = "The masters of the source cluster.")
          String from,
      @Option(
              names = "--from-tls",
              paramLabel = "DIR",
              description =
                  "The directory with an administrator's certificate for the source cluster."
                      + " Default: the same as for the target.")
          @Nullable Path fromTls,
      @Option(
              names = "--bandwidth",
              paramLabel = "SIZE",
              defaultValue = "0",
              converter = Quantities.Bytes.class,
              description = "The most bytes to copy per second, such as 50M. Default: no limit.")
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
        OnceFs sourceFs = connect(from, fromTls, settings);
        Mirror mirror =
            targetFs.mirrorFrom(
                sourceFs,
                ClusterPath.normalize(source),
                target,
                new MirrorOptions(bytesPerSecond, failback))) {
      mirror.awaitPromotion();
    }
    LoggerFactory.getLogger(Mirror.class).info("{} was promoted, so this mirror has ended", target);
    return 0;
  }

  private static OnceFs connect(String masters, @Nullable Path tls, Settings settings)
      throws CommandFailure {
    try {
      return tls == null
          ? OnceFs.builder(masters, settings.forClients()).connect()
          : OnceFs.builder(masters, settings.changedForClients()).tls(tls).connect();
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailure(ExitCode.USAGE, "source: " + invalid.getMessage(), null, invalid);
    }
  }

  @Command(
      name = "status",
      mixinStandardHelpOptions = true,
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
            "problem");
    try (OnceFs fs = cluster.connect()) {
      for (MirrorInfo each : fs.mirrors()) {
        boolean ended = each.state() == MirrorInfo.State.PROMOTED;
        grid.row(
            each.path(),
            each.source(),
            each.state().name().toLowerCase(Locale.ROOT),
            ended ? null : millisSince(each.currentAsOf()),
            ended ? null : millisSince(each.lastHeartbeat()),
            each.skippedBytes(),
            each.skippedEntries(),
            each.complete(),
            each.problem());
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
      mixinStandardHelpOptions = true,
      description =
          "Ends a mirror for good, and makes its tree writable. Stop the source's writers first if"
              + " they still run.")
  int promote(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Option(
              names = "--force",
              description = "Promote it even if a directory has not been copied completely.")
          boolean force,
      @Parameters(
              index = "0",
              paramLabel = "TARGET",
              converter = ClusterPath.class,
              description = "The mirror's directory.")
          String path)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      Retention copied = fs.retentions().get(path);
      fs.promoteMirror(path, force);
      for (MirrorInfo each : fs.mirrors()) {
        if (each.path().equals(path)
            && !force
            && each.skippedBytes() + each.skippedEntries() == 0) {
          options.say(
              "promoted; it has everything that "
                  + each.source()
                  + " had at "
                  + each.currentAsOf());
        }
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

  /** Says so if the promoted tree is exempt from a retention above it. */
  private static void noteExemption(OnceFs fs, String path, OutputOptions options)
      throws OnceFsException {
    String parent = path.substring(0, Math.max(1, path.lastIndexOf('/')));
    if (fs.retention(path).equals(Optional.of(new RetentionInfo(Retention.FOREVER, path)))) {
      fs.retention(parent)
          .filter(above -> !above.retention().equals(Retention.FOREVER))
          .ifPresent(
              above ->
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
