package io.oncefs.ops.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.common.Printable;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.http.Route;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code top}: shows who uses the servers most. */
@Command(
    name = "top",
    description =
        "Shows which users send the most requests. It covers the leading master, the chunkservers"
            + " and the gateways. The rates are averages over the last 10 to 20 seconds. A user"
            + " with refusals has asked for more than a fair share of a queue. Masters and"
            + " chunkservers know their users only on a secure cluster.")
public final class TopCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private SizeOptions sizes = new SizeOptions();

  @Override
  public Integer call() throws CommandFailure, InterruptedException {
    JsonNode load = Masters.preferLeader(Masters.of(cluster).fetch(Route.LOAD.path()));
    if (!Masters.isFromLeader(load)) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE, "no leader has answered", "oncefs cluster health");
    }
    Grid grid =
        Grid.of(
            "servers",
            "user",
            "requestsPerSecond",
            "bytesPerSecond",
            "refusalsPerSecond",
            "queuedRequests",
            "queuedBytes");
    for (Map.Entry<String, JsonNode> kind : load.path("users").properties()) {
      for (JsonNode each : kind.getValue()) {
        grid.row(
            kind.getKey(),
            each.path("user").asText(),
            rate(each.path("requestsPerSecond")),
            sizes.cell(each.path("bytesPerSecond").asLong(), options),
            rate(each.path("refusalsPerSecond")),
            each.path("queuedRequests").asLong(),
            sizes.cell(each.path("queuedBytes").asLong(), options));
      }
    }
    options.output().print(grid);
    load.path("silent")
        .forEach(each ->
            options.say(
                "warning: the chunkserver at "
                    + Printable.of(each.asText())
                    + " has not reported its users"));
    return ExitCode.OK.number();
  }

  /** Rounds up, so that a single refusal still shows. */
  private static double rate(JsonNode value) {
    return Math.ceil(10 * value.asDouble()) / 10;
  }
}
