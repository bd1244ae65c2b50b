package io.oncefs.ops.cli.security;

import io.oncefs.client.Identity;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code whoami}. */
@Command(
    name = "whoami",
    mixinStandardHelpOptions = true,
    description = "Shows your name, role and groups in the cluster.")
public final class WhoamiCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();

  @Override
  public Integer call() throws Exception {
    try (OnceFs fs = cluster.connect()) {
      Identity me = fs.whoami();
      Map<String, String> parts = new LinkedHashMap<>();
      parts.put("user", me.user());
      parts.put("role", me.role());
      parts.put("groups", String.join(",", me.groups()));
      parts.put("method", me.method());
      options.output().print(parts);
    }
    return 0;
  }
}
