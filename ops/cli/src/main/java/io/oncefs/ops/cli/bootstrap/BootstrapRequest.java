package io.oncefs.ops.cli.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.common.ClusterId;
import io.oncefs.ops.cli.config.Settings;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Holds the arguments of {@code bootstrap-quorum}, which are the same on every host of a new
 * quorum.
 *
 * @param masters the masters' gRPC addresses, as host:port
 * @param plaintext whether the user has asked to do without TLS beyond loopback
 */
record BootstrapRequest(String name, List<String> masters, boolean plaintext) {
  BootstrapRequest {
    masters = List.copyOf(masters);
  }

  /** Returns a digest that is equal on two hosts if both were given the same arguments. */
  String digest() {
    String arguments = "oncefs/" + name + "/" + String.join(",", masters);
    return UUID.nameUUIDFromBytes(arguments.getBytes(UTF_8)).toString();
  }

  /** Writes the configuration of a cluster with these masters. */
  void writeTo(Path file, ClusterId cluster) throws IOException {
    ClusterFile.write(
        file,
        new Quorum(cluster, masters),
        "bootstrap-quorum",
        plaintext ? Map.of(Settings.PLAINTEXT, "true") : Map.of());
  }

  List<String> localMasters() {
    return masters.stream().filter(Quorum::isLocal).toList();
  }

  List<String> remoteMasters() {
    return masters.stream().filter(each -> !Quorum.isLocal(each)).toList();
  }

  String masterList() {
    return String.join(",", masters);
  }
}
