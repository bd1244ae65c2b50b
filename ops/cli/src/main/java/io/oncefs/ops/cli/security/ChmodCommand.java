package io.oncefs.ops.cli.security;

import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.file.ClusterOptions;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code chmod}: changes the mode of files and directories. */
@Command(
    name = "chmod",
    description = "Changes the mode of files and directories. Their owner and administrators may.",
    footer = {"oncefs chmod 640 /team/report", "oncefs chmod -R g+w,o-rwx /team"})
public final class ChmodCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      index = "0",
      paramLabel = "MODE",
      description =
          "An octal mode, or symbolic changes such as u+w,go-rx. 1000 or t is sticky. +w is for the"
              + " owner alone, and a+w for everybody.")
  private String mode = "";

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
    ModeChange change = new ModeChange(mode);

    try (OnceFs fs = cluster.connect()) {
      targets.forEach(
          fs,
          paths,
          each -> {
            int before = change.isAbsolute() ? 0 : fs.permissions(each.path()).mode();
            fs.chmod(each.path(), change.apply(before, each.directory()));
          });
    }
    return 0;
  }
}
