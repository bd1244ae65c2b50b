package io.oncefs.ops.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.chunk.DropwizardMeter;
import io.oncefs.client.metrics.MeteredClient;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.compat.Listing;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.metrics.MetricDescriptions;
import io.oncefs.ops.http.metrics.PrometheusFamilies;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.s3.GatewaySettings;
import io.oncefs.ops.testbed.TestCluster;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.wire.security.Credentials;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A running cluster still has every listed metric, HTTP route and JSON field. What it shows depends
 * on its state, so a line that is not listed is no failure.
 */
class ServedInterfacesTest {
  private static final List<String> PAGES =
      List.of(
          "/",
          "/livez",
          "/readyz",
          "/metrics",
          "/config",
          "/threads",
          "/version",
          "/v1/disks",
          "/v1/log-levels");
  private static final List<String> MASTER_PAGES =
      List.of(
          "/raft/status",
          "/raft/status?scope=cluster",
          "/raft/leader",
          "/raft/is-leader",
          "/v1/servers",
          "/v1/versions",
          "/v1/transactions",
          "/v1/files",
          "/v1/file?path=/log",
          "/v1/usage",
          "/v1/quotas",
          "/v1/snapshots",
          "/v1/tiers",
          "/v1/chunks/summary",
          "/v1/cluster/health");
  private static final List<String> MASTER_ACTIONS =
      List.of("/v1/raft/snapshot", "/v1/raft/transfer", "/v1/raft/step-down", "/v1/raft/voters");

  @TempDir private static Path directory;
  private static LocalCluster cluster;
  private static Gateway gateway;
  private static String local;

  private final AdminClient http = new AdminClient(Credentials.PLAINTEXT);

  @BeforeAll
  static void start() throws Exception {
    DeploymentHome home = new DeploymentHome(directory.resolve("cluster"));
    cluster = TestCluster.start(home, 3, 3);
    local = Files.writeString(directory.resolve("local"), "line\n").toString();
    run("append /log LOCAL --writer w --sequence 1");
    run("cat /log");
    run("consume c /log --no-follow --json");
    run("append /deleted LOCAL");
    run("rm /deleted");
    succeed("cluster health");
    GatewaySettings settings =
        GatewaySettings.onLoopback(
            cluster.masters(), TlsSettings.PLAINTEXT, new Ports().freeRange(3));
    gateway =
        Gateway.provider().orElseThrow().start(settings, "", new AdminGuard("", any -> false));
    AdminClient client = new AdminClient(Credentials.PLAINTEXT);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(HttpTimeoutException.class)
        .until(() -> client.get(gateway.address(), "/").status() == 200);
    // The request is counted after its response.
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> gateway.metrics().getNames().contains("gateway.sent-bytes"));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> client.get(gateway.httpAddress(), "/readyz").status() == 200);
  }

  private static List<String> adminPorts() {
    List<String> all = new ArrayList<>(List.of(gateway.httpAddress()));
    cluster.endpoints().forEach(each -> all.add(each.http()));
    return all;
  }

  @AfterAll
  static void stop() {
    gateway.close();
    cluster.close();
  }

  private static CommandResult run(String line) {
    List<String> arguments = new ArrayList<>(List.of(line.split(" ", -1)));
    arguments.replaceAll(each -> each.equals("LOCAL") ? local : each);
    if (!line.startsWith("config")) {
      arguments.addAll(List.of("--masters", cluster.masters()));
    }
    return CommandResult.run(arguments.toArray(String[]::new));
  }

  /** Repeats the command while the cluster is still settling. */
  private static CommandResult succeed(String line) {
    return Awaitility.await(line)
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .until(() -> run(line), result -> result.exit() == 0);
  }

  private static String master() throws Exception {
    return cluster.endpoints().get(cluster.leader()).http();
  }

  private static String chunkserver() {
    return cluster.endpoints().get(3).http();
  }

  @Test
  void metrics() throws Exception {
    List<String> lines = new ArrayList<>();
    for (String server : adminPorts()) {
      http.get(server, "/metrics")
          .body()
          .lines()
          .filter(line -> !line.startsWith("#"))
          // The Prometheus client names these, and they depend on the platform.
          .filter(line -> !line.startsWith("process_"))
          .map(line -> line.replaceAll("=\"[^\"]*\"", "").replaceFirst(" .*", ""))
          // These are named after the JVM's garbage collector and memory pools.
          .filter(
              name -> !name.toLowerCase(Locale.ROOT).matches("(oncefs_)?jvm_(gc|memory_pools?)_.*"))
          .forEach(lines::add);
    }
    MetricRegistry rare = metricsOfRareEvents();
    // Whether a chunk is opened before all chunkservers have registered depends on timing.
    for (MetricSnapshot each : PrometheusFamilies.of(rare)) {
      if (each.getMetadata().getName().startsWith("oncefs_master_tails_opened")) {
        lines.add(each.getMetadata().getName() + "_total");
      }
    }
    var _ = new MeteredClient(rare);
    lines.addAll(rare.getNames());
    Listing.named("metrics").assertNothingRemoved(lines);
  }

  @Test
  void everyMetricFamilyIsDescribedWithItsType() throws Exception {
    Map<String, String> exported = new TreeMap<>();
    for (String server : adminPorts()) {
      List<String> lines = http.get(server, "/metrics").body().lines().toList();
      for (String line : lines) {
        if (line.startsWith("# TYPE oncefs_")) {
          String[] words = line.split(" ", -1);
          exported.put(words[2], words[3]);
          assertTrue(
              lines.stream().anyMatch(each -> each.startsWith("# HELP " + words[2] + " ")),
              words[2] + " has no description: add it to families.txt");
        }
      }
    }
    for (MetricSnapshot rare : PrometheusFamilies.of(metricsOfRareEvents())) {
      boolean counter = rare instanceof CounterSnapshot;
      String sampled =
          rare instanceof HistogramSnapshot
              ? "histogram"
              : rare instanceof GaugeSnapshot ? "gauge" : "summary";
      exported.put(
          rare.getMetadata().getName() + (counter ? "_total" : ""), counter ? "counter" : sampled);
    }
    Map<String, String> described = new TreeMap<>();
    MetricDescriptions.FAMILIES.forEach((name, family) -> described.put(name, family.type()));
    // These need a failed proposal or a retried request, so this cluster may not have them.
    for (String name :
        Set.of("oncefs_master_commands_lost_total", "oncefs_master_requests_repeated_total")) {
      exported.putIfAbsent(name, "counter");
    }
    exported.putIfAbsent("oncefs_master_problems", "gauge");
    exported.putIfAbsent("oncefs_master_ingest_refused_batches", "gauge");
    assertEquals(described, exported);
  }

  /** These appear only after their first event, so they are listed by their registry names. */
  private static MetricRegistry metricsOfRareEvents() {
    MetricRegistry registry = new MetricRegistry();
    registry.registerGauge("security.certificate-expiry-seconds", () -> 1L);
    MasterMetrics master = new MasterMetrics(registry);
    master.alarm();
    master.badReplica();
    master.tierError();
    master.tailOpened(false);
    master.tailOpened(true);
    DropwizardMeter chunkserver = new DropwizardMeter(registry, file -> {});
    for (SealReason reason : SealReason.values()) {
      master.sealed(reason, 1);
      chunkserver.sealRequested(reason);
    }
    // Denials are counted before a request reaches the engine.
    EnumSet.complementOf(EnumSet.of(Refused.Code.PERMISSION_DENIED, Refused.Code.TOKEN_REJECTED))
        .forEach(chunkserver::refused);
    return registry;
  }

  @Test
  void httpRoutesAndTheirJsonFields() throws Exception {
    List<String> lines = new ArrayList<>();
    for (String page : PAGES) {
      describe("chunkserver", chunkserver(), page, lines);
      describe("master", master(), page, lines);
    }
    for (String page : MASTER_PAGES) {
      describe("master", master(), page, lines);
    }
    // A follower changes nothing about the quorum, and answers otherwise than for an unknown path.
    String follower = cluster.endpoints().get((cluster.leader() + 1) % 3).http();
    int unknown = http.post(follower, "/v1/raft/unknown", "").status();
    for (String action : MASTER_ACTIONS) {
      if (http.post(follower, action, "").status() != unknown) {
        lines.add("master POST " + action);
      }
    }
    Listing.named("http").assertNothingRemoved(lines);
  }

  @Test
  void everyRouteIsServedByTheServersOfItsKind() throws Exception {
    String follower = cluster.endpoints().get((cluster.leader() + 1) % 3).http();
    for (Route route : Route.values()) {
      boolean everywhere = route.kind() == Route.Kind.PAGE || route.kind() == Route.Kind.ACTION;
      for (String server :
          everywhere
              ? List.of(follower, chunkserver(), gateway.httpAddress())
              : List.of(follower)) {
        assertNotEquals(
            status(route.kind(), server, "/unknown"),
            status(route.kind(), server, route.path()),
            route + " at " + server);
      }
    }
  }

  private int status(Route.Kind kind, String server, String path) throws Exception {
    return switch (kind) {
      case PAGE, MASTER_PAGE -> http.get(server, path).status();
      case ACTION, MASTER_ACTION -> http.post(server, path, "").status();
    };
  }

  private void describe(String kind, String server, String page, List<String> lines)
      throws Exception {
    AdminClient.Reply reply = http.get(server, page);
    assertEquals(200, reply.status(), page);
    lines.add(kind + " GET " + page);
    // The log levels are keyed by logger, not by field.
    if (!page.equals("/v1/log-levels") && reply.body().matches("(?s)[{\\[].*")) {
      fields(reply.json(), kind + " GET " + page + " ", lines);
    }
  }

  @Test
  void jsonFieldsOfCommands() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String line :
        List.of(
            "append /log LOCAL --writer w --sequence 1",
            "put LOCAL /file",
            "ls /",
            "stat /log",
            "du /",
            "checksum /log",
            "writer ls /log",
            "writer show /log w",
            "chunk ls /log",
            "consumer reset c /log --to-start",
            "consumer ls /log",
            "consume c /log --no-follow --json",
            "fsck /",
            "undelete --list",
            "raft status",
            "server ls",
            "cluster health",
            "balance status",
            "version",
            "version --servers",
            "feature-level show",
            "config print")) {
      CommandResult result = succeed(line.endsWith("--json") ? line : line + " -o json");
      try (MappingIterator<JsonNode> documents =
          new ObjectMapper()
              .readerFor(JsonNode.class)
              .readValues(new ObjectMapper().createParser(result.out()))) {
        documents.forEachRemaining(each -> fields(each, "oncefs " + line + " ", lines));
      }
    }
    Listing.named("cli-json").assertNothingRemoved(lines);
  }

  /** Only this command arranges its columns at run time, where no listing sees their order. */
  @Test
  void plainColumnsOfLs() throws IOException {
    succeed("put LOCAL /listed");
    assertPlainColumns("ls /listed", "type length chunks modified path");
    assertPlainColumns(
        "ls -l /listed",
        "type length chunks id replication chunkBytes firstOffset finished modified path mode owner"
            + " group");
  }

  private static void assertPlainColumns(String line, String columns) throws IOException {
    JsonNode row = succeed(line + " -o json").json().get(0);
    List<String> expected =
        Stream.of(columns.split(" ", -1))
            .map(row::get)
            .map(cell -> cell.isNull() ? "" : cell.asText())
            .toList();
    List<String> cells = List.of(succeed(line + " -o plain").out().split("[\t\n]", -1));
    assertEquals(expected, cells.subList(0, expected.size()));
  }

  /** Problems come and go, so their fields are not listed. */
  private static void fields(JsonNode node, String path, List<String> lines) {
    if (node.isArray() && !path.endsWith(".problems")) {
      node.forEach(each -> fields(each, path + "[]", lines));
    }
    node.properties()
        .forEach(field -> {
          lines.add(path + "." + field.getKey());
          fields(field.getValue(), path + "." + field.getKey(), lines);
        });
  }
}
