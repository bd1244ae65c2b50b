package io.oncefs.ops.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.client.core.Failure;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.http.Route;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code feature-level}: shows and raises the level that completes an upgrade. */
@Command(
    name = "feature-level",
    description =
        "Shows or raises the cluster's feature level. The level says which formats and features the"
            + " servers may use.")
public final class FeatureLevelCommand {
  @Command(
      name = "show",
      description = "Shows the cluster's level, and the newest one of this version.")
  int show(@Mixin ClusterOptions cluster, @Mixin OutputOptions options)
      throws CommandFailure, InterruptedException {
    Map<String, JsonNode> replies = Masters.of(cluster).fetch(Route.VERSION.path());
    int level =
        replies.values().stream()
            .mapToInt(each -> each.path("featureLevel").asInt())
            .max()
            .orElse(0);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("featureLevel", level);
    fields.put("newest", FeatureLevel.LATEST.number());
    options.output().print(fields);
    return ExitCode.OK.number();
  }

  @Command(
      name = "raise",
      description =
          "Raises the cluster to the newest level of this version. Every master and chunkserver"
              + " must be upgraded and running. Afterwards the cluster cannot go back to an earlier"
              + " version.")
  int raise(@Mixin ClusterOptions cluster, @Mixin OutputOptions options)
      throws CommandFailure, InterruptedException {
    try (ChunkInspector masters = cluster.inspector()) {
      masters.raiseFeatureLevel(FeatureLevel.LATEST);
    } catch (ChunkInspector.Failed failed) {
      throw explain(failed.failure(), failed);
    }
    int level = FeatureLevel.LATEST.number();
    options.confirm("the cluster is at feature level " + level, Map.of("featureLevel", level));
    return ExitCode.OK.number();
  }

  private static CommandFailure explain(Failure failure, Exception cause) {
    return switch (failure.kind()) {
      case UPGRADE_REQUIRED ->
          new CommandFailure(ExitCode.EXISTS, failure.message(), "oncefs version --servers", cause);
      case PERMISSION_DENIED ->
          new CommandFailure(ExitCode.DENIED, failure.message(), "oncefs whoami", cause);
      case INVALID_ARGUMENT ->
          new CommandFailure(ExitCode.USAGE, failure.message(), "oncefs version --servers", cause);
      default ->
          new CommandFailure(ExitCode.UNAVAILABLE, failure.message(), "oncefs raft status", cause);
    };
  }
}
