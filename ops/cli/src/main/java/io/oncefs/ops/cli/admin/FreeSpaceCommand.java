package io.oncefs.ops.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code df}: shows the capacity and free space of the cluster. */
@Command(
    name = "df",
    description =
        "Shows the capacity and free space of the cluster. The figures are the sums over the disks"
            + " of the live chunkservers, before replication.",
    footer = "oncefs df -H")
public final class FreeSpaceCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private SizeOptions sizes = new SizeOptions();

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "0..1",
      description = "Any existing path or URI of the cluster.")
  private @Nullable String path;

  @Override
  public Integer call() throws Exception {
    if (path != null) {
      try (OnceFs fs = cluster.connect()) {
        var unused = fs.stat(path);
      }
    }
    long servers = 0;
    long capacity = 0;
    long free = 0;
    for (JsonNode each : new Masters(cluster.masters()).servers()) {
      if (each.path("live").asBoolean()) {
        servers++;
        capacity += each.path("capacityBytes").asLong();
        free += each.path("freeBytes").asLong();
      }
    }
    long used = capacity - free;
    options
        .output()
        .print(
            Grid.of("capacityBytes", "usedBytes", "freeBytes", "usedPercent", "chunkservers")
                .row(
                    sizes.cell(capacity, options),
                    sizes.cell(used, options),
                    sizes.cell(free, options),
                    capacity == 0 ? 0 : (long) Math.ceil(100.0 * used / capacity),
                    servers));
    return 0;
  }
}
