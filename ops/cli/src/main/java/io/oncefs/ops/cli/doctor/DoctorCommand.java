package io.oncefs.ops.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.common.Chunkservers;
import io.oncefs.common.DescriptorBudget;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.ops.cli.admin.KnownGateway;
import io.oncefs.ops.cli.admin.Masters;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cli.config.Settings;
import io.oncefs.ops.cli.doctor.ServerChecks.Report;
import io.oncefs.ops.cli.doctor.ServerChecks.Server;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.config.DaemonSettings;
import io.oncefs.ops.config.FileConfig;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.ServerVersion;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.runtime.real.Threads;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code doctor}. */
@Command(
    name = "doctor",
    description =
        "Checks this host and the servers for set-up mistakes. It checks name resolution, ports,"
            + " clock skew, open-file limits, file systems, sync latency, certificates and"
            + " versions, and says how to fix each finding. Exits with 10 if a check fails; a"
            + " warning does not change the exit code.",
    footer = {
      "oncefs doctor --config /var/lib/oncefs/oncefs.conf",
      "oncefs doctor --dir /mnt/disk1"
    })
public final class DoctorCommand implements Callable<Integer> {
  private static final int THREADS = 16;

  @Mixin private ConfigOptions configuration = new ConfigOptions();
  @Mixin private OutputOptions options = new OutputOptions();

  @Option(
      names = {"-m", "--masters"},
      paramLabel = "HOST:PORT,...",
      description = "The masters. Default: oncefs.masters.")
  private @Nullable String masters;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "A local directory to check; may be repeated. Default: the configured data directories,"
              + " and those beside the configuration file.")
  private List<Path> given = new ArrayList<>();

  private final Clock clock = new RealHost(new HaltOnFault()).clock();

  @Override
  public Integer call() throws Exception {
    Settings settings =
        configuration.load(
            Section.ALL, masters == null ? Map.of() : Map.of(FileConfig.MASTERS, masters));
    List<CheckResult> results = new ArrayList<>(host(settings));
    TlsSettings tls = settings.daemon().tls();
    results.addAll(CertificateChecks.of(tls, clock));
    try {
      results.addAll(cluster(new Masters(settings.masters(), Credentials.forClient(tls))));
    } catch (IOException unusable) {
      results.add(
          CheckResult.fail(
              "certificate",
              "cluster",
              "no server was checked: " + Credentials.explain(unusable),
              "set oncefs.tls.dir to an admin identity"));
    }
    print(results.stream().distinct().toList());
    boolean failed = results.stream().anyMatch(each -> each.status() == CheckResult.Status.FAIL);
    return (failed ? ExitCode.UNHEALTHY : ExitCode.OK).number();
  }

  private List<CheckResult> host(Settings settings) throws IOException {
    List<CheckResult> results = new ArrayList<>();
    results.add(ServerChecks.openFiles("this shell", DescriptorBudget.processLimit()));
    DirectoryChecks checks = new DirectoryChecks(clock);
    for (Path each : given.isEmpty() ? directories(settings) : given) {
      results.addAll(checks.of(each));
    }
    results.addAll(DirectoryChecks.secrets(settings.daemon().secretFiles()));
    results.addAll(DirectoryChecks.sharedDisks(given.isEmpty() ? disks(settings.daemon()) : given));
    return results;
  }

  /** Returns the disks of this host's chunkserver, whose first one the scripts do not configure. */
  private static List<Path> disks(DaemonSettings daemon) throws IOException {
    List<Path> all = new ArrayList<>();
    Optional<DeploymentHome> home =
        daemon.clusterFile().map(Path::getParent).map(DeploymentHome::new);
    if (home.isPresent() && !daemon.directories().isEmpty()) {
      home.get().chunkservers().forEach(each -> all.add(home.get().data(each)));
    }
    all.addAll(daemon.directories());
    return all.stream().distinct().toList();
  }

  private static List<Path> directories(Settings settings) throws IOException {
    DaemonSettings daemon = settings.daemon();
    List<Path> all = new ArrayList<>(daemon.directories());
    if (!daemon.text("oncefs.master.dir").isEmpty()) {
      all.add(Path.of(daemon.text("oncefs.master.dir")));
    }
    Optional<Path> beside = daemon.clusterFile().map(Path::getParent);
    if (beside.isPresent()) {
      DeploymentHome home = new DeploymentHome(beside.get());
      home.masters().forEach(each -> all.add(home.data(each)));
      home.chunkservers().forEach(each -> all.add(home.data(each)));
    }
    return all.stream().distinct().toList();
  }

  private List<CheckResult> cluster(Masters quorum)
      throws InterruptedException, ExecutionException {
    List<Server> servers = new ArrayList<>();
    for (String each : quorum.addresses()) {
      servers.add(new Server(MasterPorts.http(each), List.of(each)));
    }
    boolean remote =
        servers.stream()
            .anyMatch(
                each -> ServerChecks.name(each.host(), true).status() == CheckResult.Status.OK);
    List<CheckResult> results = new ArrayList<>();
    List<Server> chunkservers = chunkservers(quorum, results);
    servers.addAll(chunkservers);
    ServerChecks checks = new ServerChecks(quorum.client(), clock);
    List<Callable<Report>> tasks = new ArrayList<>();
    servers.forEach(each -> tasks.add(() -> checks.of(each, remote)));
    KnownGateway.list(quorum).forEach(each -> tasks.add(() -> checks.of(each)));
    ExecutorService threads = Threads.bounded("doctor", THREADS, tasks.size());
    List<ServerVersion> versions = new ArrayList<>();
    try {
      List<Future<Report>> reports = threads.invokeAll(tasks);
      for (int i = 0; i < reports.size(); i++) {
        Report report = reports.get(i).get();
        results.addAll(report.results());
        ServerVersion version = report.version();
        if (version != null) {
          versions.add(version);
        }
      }
    } finally {
      threads.shutdownNow();
    }
    results.addAll(VersionChecks.of(versions));
    results.addAll(sharedHosts(chunkservers));
    results.addAll(archive(quorum));
    return results;
  }

  /**
   * Any master may lead, so each needs the archive. One that does not answer is reported by another
   * check.
   */
  private static List<CheckResult> archive(Masters quorum) throws InterruptedException {
    List<CheckResult> results = new ArrayList<>();
    try {
      quorum
          .fetch(Route.RECOVERY.path())
          .forEach((master, page) -> {
            JsonNode archive = page.path("archive");
            String location = archive.path("location").asText();
            for (JsonNode each : archive.path("warnings")) {
              results.add(
                  CheckResult.warn(
                      "archive", master, each.asText(), "check the bucket's settings"));
            }
            if (!archive.isMissingNode()) {
              results.add(
                  location.isEmpty()
                      ? CheckResult.warn(
                          "archive",
                          master,
                          "has no archive, so losing all masters loses the changes since the"
                              + " last backup",
                          "set oncefs.master.archive; see the manual's page on archives and"
                              + " backups")
                      : archive.path("error").asText().isEmpty()
                          ? CheckResult.ok("archive", master, location)
                          : CheckResult.warn(
                              "archive",
                              master,
                              archive.path("error").asText(),
                              "oncefs cluster health"));
            }
          });
    } catch (CommandFailure unanswered) {
      return List.of();
    }
    return List.copyOf(results);
  }

  /** Lists the chunkservers, or adds a failure to the results. */
  private static List<Server> chunkservers(Masters quorum, List<CheckResult> results)
      throws InterruptedException {
    String problem;
    try {
      JsonNode stores = quorum.fetch(Route.SERVERS.path()).values().iterator().next();
      if (stores.isArray()) {
        return chunkservers(stores);
      }
      problem = stores.at("/error/message").asText();
    } catch (CommandFailure unanswered) {
      problem = String.valueOf(unanswered.getMessage());
    }
    results.add(
        CheckResult.fail(
            "chunkservers",
            "cluster",
            "none was checked: " + problem,
            "start the masters; on a secure cluster, set oncefs.tls.dir to an admin identity"));
    return List.of();
  }

  private static List<Server> chunkservers(JsonNode stores) {
    Map<String, Server> byKey = new TreeMap<>();
    for (JsonNode each : stores) {
      String http = each.path("http").asText();
      String address = each.path("address").asText();
      if (!http.isEmpty() && !each.path("duty").asText().equals("LEFT")) {
        byKey
            .computeIfAbsent(
                Chunkservers.of(address, http), key -> new Server(http, new ArrayList<>()))
            .addresses()
            .add(address);
      }
    }
    return List.copyOf(byKey.values());
  }

  static List<CheckResult> sharedHosts(List<Server> chunkservers) {
    Map<String, Long> counts =
        chunkservers.stream()
            .collect(Collectors.groupingBy(Server::host, TreeMap::new, Collectors.counting()));
    return counts.entrySet().stream()
        .filter(each -> each.getValue() > 1)
        .map(each ->
            CheckResult.warn(
                "hosts",
                each.getKey(),
                "runs " + each.getValue() + " chunkservers, so replicas of a chunk may share it",
                "in production, run one chunkserver on each host, and list its disks in"
                    + " oncefs.chunkserver.dirs"))
        .toList();
  }

  private void print(List<CheckResult> results) {
    Grid grid = Grid.of("status", "check", "subject", "finding", "fix");
    // What needs attention comes last, where a terminal still shows it.
    results.stream()
        .sorted(Comparator.comparing(CheckResult::status).thenComparing(CheckResult::check))
        .forEach(each ->
            grid.row(
                each.status().name(), each.check(), each.subject(), each.finding(), each.fix()));
    options.output().print(grid);
  }
}
