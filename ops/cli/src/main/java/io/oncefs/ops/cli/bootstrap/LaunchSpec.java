package io.oncefs.ops.cli.bootstrap;

import io.oncefs.common.HostPort;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cli.config.Settings;
import io.oncefs.ops.cluster.ChunkserverPorts;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.ops.s3.GatewaySettings;
import io.oncefs.protocol.CallContext.Role;
import java.nio.file.Path;
import java.util.List;

/**
 * Describes how to start a server on this machine. All commands that start servers use it.
 *
 * @param name the name of the server's directory
 * @param flags JVM flags in addition to the launcher's
 * @param http the admin HTTP address, as host:port
 */
record LaunchSpec(
    String name, String flags, List<String> arguments, String http, AdminClient admin) {

  static LaunchSpec master(DeploymentHome home, Path configuration, String name, String address)
      throws CommandFailure {
    Settings settings = ConfigOptions.of(configuration, Section.MASTER);
    settings.requireProtection("master", address);
    ServerCertificate.check(name, Role.MASTER, address, settings.credentials());
    return new LaunchSpec(
        name,
        settings.javaOptions("master"),
        arguments("master", configuration, address, home.data(name)),
        MasterPorts.http(address),
        new AdminClient(settings.credentials()));
  }

  static LaunchSpec chunkserver(DeploymentHome home, String name, String address)
      throws CommandFailure {
    Settings settings = ConfigOptions.of(home.configuration(), Section.CHUNKSERVER);
    settings.requireProtection("chunkserver", address);
    ServerCertificate.check(name, Role.CHUNKSERVER, address, settings.credentials());
    return new LaunchSpec(
        name,
        settings.javaOptions("chunkserver"),
        arguments("chunkserver", home.configuration(), address, home.data(name)),
        ChunkserverPorts.http(address),
        new AdminClient(settings.credentials()));
  }

  static LaunchSpec gateway(DeploymentHome home, String name, HostPort address)
      throws CommandFailure {
    Settings settings = ConfigOptions.of(home.configuration(), Section.GATEWAY);
    settings.requireProtection("gateway", address.toString());
    ServerCertificate.check(name, Role.GATEWAY, address.toString(), settings.credentials());
    return new LaunchSpec(
        name,
        settings.javaOptions("gateway"),
        List.of(
            "gateway",
            "--config",
            home.configuration().toString(),
            "-Doncefs.gateway.address=" + address),
        GatewaySettings.httpOf(address).toString(),
        new AdminClient(settings.credentials()));
  }

  private static List<String> arguments(
      String kind, Path configuration, String address, Path data) {
    return List.of(
        kind,
        "--config",
        configuration.toString(),
        "-Doncefs." + kind + ".address=" + address,
        "-Doncefs." + kind + ".dir=" + data);
  }
}
