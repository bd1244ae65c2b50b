package io.oncefs.ops.cli.bootstrap;

import io.oncefs.common.HostPort;
import io.oncefs.common.config.MasterList;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.DeploymentTls;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.ops.pki.PkiDirectory;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bootstrap-quorum}: formats and starts the masters of a new cluster. */
@Command(
    name = "bootstrap-quorum",
    description =
        "Formats and starts the masters of a new cluster. Run the same command on every host."
            + " Running it again only starts the masters that are stopped.",
    footer = {
      "oncefs bootstrap-quorum --local 3",
      "oncefs bootstrap-quorum --local 3 --secure",
      "oncefs bootstrap-quorum --cluster prod host1:9640 host2:9640 host3:9640"
    })
public final class BootstrapCommand implements Callable<Integer> {
  private static final String LOCAL = "local";
  private static final int SECONDS_MAX = 604_800;
  private static final String EXAMPLE =
      "oncefs bootstrap-quorum --cluster NAME host1:9640 host2:9640 host3:9640";

  @Mixin private OutputOptions options = new OutputOptions();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "The cluster's name, which must be the same on every host.")
  private @Nullable String name;

  @Option(names = "--local", paramLabel = "N", description = "Run N masters on this machine.")
  private @Nullable Integer local;

  @Option(
      names = "--existing",
      description =
          "Only start existing masters; never create one. Use this at boot, when disks may not be"
              + " mounted yet.")
  private boolean existing;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "With --local, the first port. Each master uses three consecutive ports. Default: 9640,"
              + " raised in steps of 1000 while a port is in use.")
  private @Nullable Integer port;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "The deployment directory. Default: oncefs/NAME under $XDG_DATA_HOME or ~/.local/share.")
  private @Nullable Path directory;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = Quantities.Seconds.class,
      defaultValue = "600s",
      description = "How long to wait for the other hosts. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(
      names = "--secure",
      description =
          "Use TLS, identities and permissions. This is the default unless all masters are on"
              + " loopback. The first master's host creates a CA and the certificates; give the"
              + " other hosts theirs with --tls-dir.")
  private boolean secure;

  @Option(
      names = "--plaintext",
      description =
          "Do without TLS beyond loopback. Everybody who can reach the cluster is then an"
              + " administrator.")
  private boolean plaintext;

  @Option(
      names = "--tls-dir",
      paramLabel = "DIR",
      description = "This host's directory from `oncefs pki init`. Implies --secure.")
  private @Nullable Path certificates;

  @Parameters(
      paramLabel = "HOST:PORT",
      arity = "0..*",
      description = "The addresses of all masters. Each uses PORT and the next two ports.")
  private List<String> hosts = List.of();

  @Override
  public Integer call() throws Exception {
    String clusterName = name == null ? LOCAL : name;
    DeploymentHome home =
        directory == null
            ? DeploymentHome.inDefaultLocation(clusterName, System.getenv())
            : new DeploymentHome(directory);
    RangeCheck.seconds("--timeout", seconds, 0, SECONDS_MAX);
    if (plaintext && (secure || certificates != null)) {
      throw new CommandFailure(
          ExitCode.USAGE, "--plaintext cannot be combined with --secure or --tls-dir");
    }
    BootstrapRequest request = new BootstrapRequest(clusterName, masters(home), plaintext);
    if (request.masters().size() == 2) {
      options.say("warning: two masters tolerate no failure; use three to tolerate one");
    }
    new Bootstrap(home, request, prepareTls(home, request), options, Duration.ofSeconds(seconds))
        .run();
    return 0;
  }

  private Credentials prepareTls(DeploymentHome home, BootstrapRequest request)
      throws IOException, CommandFailure {
    boolean created = ClusterFile.find(home.configuration()).isPresent();
    Credentials credentials =
        created
            ? ConfigOptions.of(home.configuration(), Section.SHARED).credentials()
            : Credentials.PLAINTEXT;
    if (created && (secure || certificates != null) && !credentials.isEnabled()) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          home.directory() + " holds a plaintext cluster",
          "choose another --dir, or see \"Move a cluster to TLS\" in the manual's security page");
    }
    if (!created) {
      if (certificates != null) {
        DeploymentTls.link(home, certificates, Role.MASTER);
      } else if (!DeploymentTls.exists(home) && (secure || needsTls(request))) {
        createCertificates(home, request);
      }
      credentials = DeploymentTls.administrator(home);
    }
    if (plaintext && credentials.isEnabled()) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          home.directory() + " has the certificates of a secure cluster",
          created
              ? "leave out --plaintext, or choose another --dir"
              : "leave out --plaintext, or delete " + DeploymentTls.directory(home));
    }
    return credentials;
  }

  private boolean needsTls(BootstrapRequest request) throws CommandFailure {
    return !plaintext
        && request.masters().stream().anyMatch(each -> Quorum.loopback(each).isEmpty())
        && !ConfigOptions.of(null, Section.SHARED, Map.of()).allowsPlaintext();
  }

  /** All hosts need the same CA, so only the first master's host may create one. */
  private void createCertificates(DeploymentHome home, BootstrapRequest request)
      throws IOException, CommandFailure {
    String first = request.masters().get(0);
    if (!Quorum.isLocal(first)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          request.localMasters().isEmpty()
              ? "none of " + request.masterList() + " is an address of this machine"
              : "this host needs its certificates, which the same command creates on "
                  + Quorum.host(first),
          "copy this host's directory of pki/hosts from there, and add --tls-dir DIR; or add"
              + " --plaintext on every host to do without TLS");
    }
    DeploymentTls.create(
        home, request.name(), local != null ? List.of() : hostsOf(request.localMasters()));
    for (String host : hostsOf(request.remoteMasters())) {
      Path issued =
          new PkiDirectory(DeploymentTls.pki(home)).issueHost(List.of(host), PkiDirectory.LIFETIME);
      options.say(
          "copy " + issued + " to " + host + ", and give that directory there with --tls-dir");
    }
  }

  private static List<String> hostsOf(List<String> masters) {
    return masters.stream().map(Quorum::host).distinct().toList();
  }

  private List<String> masters(DeploymentHome home) throws IOException, CommandFailure {
    Integer count = local;
    if (existing && count == null && port == null && hosts.isEmpty()) {
      return HomeOptions.quorum(home).masters();
    }
    if (!existing && count != null && hosts.isEmpty()) {
      if (count < 1 || count > 7) {
        throw new CommandFailure(ExitCode.USAGE, "--local takes 1 to 7 masters, not " + count);
      }
      if (port != null) {
        RangeCheck.check("--port", port, 1, LocalPorts.FIRST_MAX);
      }
      return Quorum.local(count, LocalPorts.first(home, count, port, options::say));
    }
    if (!existing && count == null && port == null && name != null && !hosts.isEmpty()) {
      return validate(MasterList.parse(String.join(",", hosts)), home);
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        "give either --local N, or --cluster NAME and the list of masters, or --existing",
        EXAMPLE);
  }

  private static List<String> validate(List<String> hosts, DeploymentHome home)
      throws CommandFailure {
    for (String each : hosts) {
      try {
        RangeCheck.check("the port of " + each, Quorum.port(each), 1, LocalPorts.FIRST_MAX);
        // An existing quorum keeps the addresses that it was created with.
        if (!Files.exists(home.configuration())) {
          HostPort.parseAdvertised(each, MasterPorts.COUNT);
        }
      } catch (IllegalArgumentException malformed) {
        throw new CommandFailure(
            ExitCode.USAGE, "master " + malformed.getMessage(), EXAMPLE, malformed);
      }
    }
    return hosts;
  }
}
