package io.oncefs.ops.cli.mirror;

import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.config.Settings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the source cluster of a mirror. */
final class SiteOptions {

  @Option(
      names = "--from",
      required = true,
      paramLabel = "HOST:PORT,...",
      description = "The masters of the source cluster.")
  private String from = "";

  @Option(
      names = "--from-tls",
      paramLabel = "DIR",
      description =
          "The directory with an administrator's certificate for the source cluster. Default: the"
              + " same as for the target.")
  private @Nullable Path fromTls;

  OnceFs connect(Settings settings) throws CommandFailure {
    Path tls = fromTls;
    try {
      return tls == null
          ? OnceFs.builder(from, settings.forClients()).connect()
          : OnceFs.builder(from, settings.changedForClients()).tls(tls).connect();
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailure(ExitCode.USAGE, "source: " + invalid.getMessage(), null, invalid);
    }
  }
}
