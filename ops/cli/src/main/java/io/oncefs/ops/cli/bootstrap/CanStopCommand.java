package io.oncefs.ops.cli.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.ops.cli.admin.Masters;
import io.oncefs.ops.cli.admin.QuorumChanges;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.http.Route;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code can-stop}: the check of {@code rolling-restart}, for servers that a supervisor runs. */
@Command(
    name = "can-stop",
    mixinStandardHelpOptions = true,
    description =
        "Waits until the cluster can do without a server. It applies the conditions"
            + " of rolling-restart, and stops nothing. Exits with 10 if they do not hold in time.",
    footer = "oncefs can-stop host1:9650")
public final class CanStopCommand implements Callable<Integer> {
  private static final int SECONDS_MIN = 5;
  private static final int SECONDS_MAX = 604_800;

  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();

  @Parameters(
      paramLabel = "HOST:PORT",
      description = "The server's address, as in oncefs.masters or `oncefs server ls`.")
  private String address = "";

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description = "How long to wait. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Override
  public Integer call() throws CommandFailure, InterruptedException {
    RangeCheck.check("--timeout", seconds, SECONDS_MIN, SECONDS_MAX);
    Masters masters = new Masters(cluster.masters());
    StopWait gate =
        new StopWait(masters, new QuorumChanges(masters, cluster.adminToken()), options::say);
    if (masters.addresses().contains(address)) {
      gate.awaitMaster(address, Duration.ofSeconds(seconds));
    } else if (isChunkserver(masters)) {
      gate.awaitChunkserver(address, address, Duration.ofSeconds(seconds));
    } else {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "no master or chunkserver has the address " + address,
          "oncefs server ls");
    }
    options.say("the cluster can do without " + address);
    return ExitCode.OK.number();
  }

  private boolean isChunkserver(Masters masters) throws CommandFailure, InterruptedException {
    return masters.fetch(Route.SERVERS.path()).values().stream()
        .flatMap(JsonNode::valueStream)
        .anyMatch(each -> each.path("address").asText().equals(address));
  }
}
