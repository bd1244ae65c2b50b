package io.oncefs.ops.http.health;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.oncefs.common.config.MasterList;
import io.oncefs.ops.http.view.NodeView;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How a master was deployed, according to its effective configuration.
 *
 * @param home the directory of {@code bootstrap-quorum}; null if the master was set up otherwise
 */
record DeploymentConfig(List<String> masters, @Nullable Path home) {
  private static final String MASTERS = "oncefs.masters";
  private static final String DIRECTORY = "oncefs.master.dir";

  static DeploymentConfig of(NodeView master) {
    Config config =
        ConfigFactory.parseString(
            master
                .configuration()
                .lines()
                .filter(line -> line.startsWith(MASTERS + " ") || line.startsWith(DIRECTORY + " "))
                .collect(Collectors.joining("\n")));
    return new DeploymentConfig(
        config.hasPath(MASTERS)
            ? MasterList.parse(config.getString(MASTERS))
            : List.of(master.address()),
        config.hasPath(DIRECTORY) ? home(Path.of(config.getString(DIRECTORY))) : null);
  }

  private static @Nullable Path home(Path data) {
    Path absolute = data.toAbsolutePath().normalize();
    // The systemd units and the container set this. The scripts must not start their servers.
    boolean managed =
        System.getenv("ONCEFS_SUPERVISED") == null
            && String.valueOf(absolute.getFileName()).matches("master-\\d+")
            && Files.isRegularFile(absolute.resolveSibling("oncefs.conf"));
    return managed ? absolute.getParent() : null;
  }
}
