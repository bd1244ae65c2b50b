package io.oncefs.ops.cli.security;

import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.file.ClusterOptions;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code chown}: changes the owner or group of files and directories. */
@Command(
    name = "chown",
    mixinStandardHelpOptions = true,
    description =
        "Changes the owner or group of files and directories. Only administrators may change an"
            + " owner. An owner may choose one of its own groups.",
    footer = {"oncefs chown -R alice:dev /team", "oncefs chown :ops /team/report"})
public final class ChownCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      index = "0",
      paramLabel = "[OWNER][:GROUP]",
      description = "The new owner, the new group, or both.")
  private String names = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "PATH",
      converter = ClusterPath.class,
      description = "The files, directories or globs.")
  private List<String> paths = List.of();

  @Mixin private PermissionTargets targets = new PermissionTargets();

  @Override
  public Integer call() throws Exception {
    int colon = names.indexOf(':');
    String owner = colon < 0 ? names : names.substring(0, colon);
    String group = colon < 0 ? "" : names.substring(colon + 1);
    if (owner.isEmpty() && group.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "give an owner, a group or both, as in alice:dev");
    }
    try (OnceFs fs = cluster.connect()) {
      targets.forEach(fs, paths, each -> fs.chown(each.path(), owner, group));
    }
    return 0;
  }
}
