package io.oncefs.ops.cli.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.ops.config.Quorum;
import java.util.List;
import java.util.UUID;

/**
 * Holds the arguments of {@code bootstrap-quorum}, which are the same on every host of a new
 * quorum.
 *
 * @param masters the masters' gRPC addresses, as host:port
 */
record BootstrapRequest(String name, List<String> masters) {
  BootstrapRequest {
    masters = List.copyOf(masters);
  }

  /** Returns a digest that is equal on two hosts if both were given the same arguments. */
  String digest() {
    String arguments = "oncefs/" + name + "/" + String.join(",", masters);
    return UUID.nameUUIDFromBytes(arguments.getBytes(UTF_8)).toString();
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
