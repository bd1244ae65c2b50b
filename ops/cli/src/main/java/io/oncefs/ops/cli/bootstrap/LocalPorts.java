package io.oncefs.ops.cli.bootstrap;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.PortOwner;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.MasterPorts;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Chooses the ports of the masters of a cluster on one machine. */
final class LocalPorts {
  private static final String HOST = "127.0.0.1";
  private static final int DEFAULT_PORT = 9640;

  /** Leaves space for the chunkservers of one cluster before the masters of the next. */
  private static final int STEP = 1_000;

  private static final int STEPS = 20;

  /** The highest first port, which leaves space for the ports that follow it. */
  static final int FIRST_MAX = 65_000;

  private LocalPorts() {}

  /**
   * Returns the gRPC port of the first master: the requested port, or that of an earlier run, or
   * the first candidate that is followed by enough free ports.
   *
   * @param progress receives a message for each candidate that is in use
   */
  static int first(
      DeploymentHome home, int masters, @Nullable Integer requested, Consumer<String> progress)
      throws IOException, CommandFailure {
    if (requested != null) {
      return requested;
    }
    OptionalInt previous = previous(home);
    if (previous.isPresent()) {
      return previous.getAsInt();
    }
    int count = masters * MasterPorts.COUNT;
    for (int first = DEFAULT_PORT; first < DEFAULT_PORT + STEPS * STEP; first += STEP) {
      OptionalInt portInUse = portInUse(first, count);
      if (portInUse.isEmpty()) {
        return first;
      }
      progress.accept(
          "port "
              + portInUse.getAsInt()
              + " is in use by "
              + PortOwner.of(portInUse.getAsInt()).orElse("an unknown process")
              + ": trying ports from "
              + (first + STEP));
    }
    throw new CommandFailure(
        ExitCode.EXISTS,
        "no " + count + " consecutive ports are free at " + DEFAULT_PORT + " or above",
        "oncefs bootstrap-quorum --local " + masters + " --port PORT");
  }

  /** Returns the first port of a cluster that was created here, even if only in part. */
  private static OptionalInt previous(DeploymentHome home) throws IOException {
    Optional<Quorum> recorded = ClusterFile.find(home.configuration());
    List<String> known =
        recorded.isPresent()
            ? recorded.get().masters()
            : home.masters().stream().map(each -> HOST + ":" + suffix(each)).toList();
    return known.stream().mapToInt(Quorum::port).min();
  }

  private static String suffix(String directory) {
    return directory.substring(directory.lastIndexOf('-') + 1);
  }

  private static OptionalInt portInUse(int first, int count) {
    return IntStream.range(first, first + count)
        .filter(each -> !Ports.isFree(HOST, each))
        .findFirst();
  }
}
