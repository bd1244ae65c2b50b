package io.oncefs.ops.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.Transaction;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.ops.cli.DiskCluster;
import io.oncefs.ops.cli.SteadyAppends;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.ops.gateway.SdkClients;
import io.oncefs.ops.s3.Gateway;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Watches a cluster under load with Prometheus and Chromium. It needs {@code prometheus}, {@code
 * promtool} and {@code chromedriver} on the PATH, so it runs only with {@code
 * -Doncefs.test.tools=true}.
 */
@Tag("long")
@EnabledIfSystemProperty(named = "oncefs.test.tools", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MonitoringTest {
  private static final Path DEPLOY = Path.of("../../deploy").toAbsolutePath().normalize();

  @TempDir private static Path directory;
  private static DiskCluster cluster;
  private static OnceFs fs;
  private static SteadyAppends load;
  private static ServerProcess prometheus;
  private static String api;

  private final HttpClient client = HttpClient.newHttpClient();

  @BeforeAll
  static void start() throws Exception {
    cluster = new DiskCluster(directory.resolve("cluster"));
    fs = OnceFs.connect(cluster.masters().masters());
    fs.mkdirs("/logs");
    load = new SteadyAppends(fs, "/logs/events");
    String config = Files.readString(DEPLOY.resolve("prometheus/prometheus.yml"));
    for (int i = 0; i < 3; i++) {
      config =
          config
              .replace("host" + (i + 1) + ":9642", cluster.masters().endpoints().get(i).http())
              .replace("host" + (i + 1) + ":9652", cluster.chunkservers().get(i).httpAddress());
    }
    Files.writeString(directory.resolve("prometheus.yml"), config.replace("10s", "2s"));
    Files.copy(DEPLOY.resolve("prometheus/alerts.yml"), directory.resolve("alerts.yml"));
    api = "127.0.0.1:" + new Ports().freeRange(1);
    prometheus =
        new ServerProcess(
            "prometheus",
            List.of(
                "prometheus",
                "--config.file=" + directory.resolve("prometheus.yml"),
                "--storage.tsdb.path=" + directory.resolve("tsdb"),
                "--web.listen-address=" + api),
            directory.resolve("prometheus.log"));
    prometheus.start();
    load.awaitMore(50);
  }

  @AfterAll
  static void stop() throws Exception {
    DiskCluster servers = cluster;
    OnceFs client = fs;
    ServerProcess scraper = prometheus;
    try (servers;
        client;
        scraper) {
      load.close();
    }
  }

  private String get(String server, String path) throws Exception {
    return client
        .send(
            HttpRequest.newBuilder(URI.create("http://" + server + path)).build(),
            BodyHandlers.ofString())
        .body();
  }

  private static String leader() throws Exception {
    return cluster.masters().endpoints().get(cluster.masters().leader()).http();
  }

  /** Returns the families that promtool complains about. */
  private Set<String> lint(String server, String path) throws Exception {
    Path metrics = Files.writeString(directory.resolve("metrics"), get(server, path));
    Process promtool =
        new ProcessBuilder("promtool", "check", "metrics")
            .redirectInput(metrics.toFile())
            .redirectErrorStream(true)
            .start();
    String findings = new String(promtool.getInputStream().readAllBytes(), UTF_8);
    assertEquals(findings.isEmpty(), promtool.waitFor() == 0, findings);
    return findings
        .lines()
        .map(line -> line.replace(" metric names should not contain abbreviated units", ""))
        .collect(Collectors.toSet());
  }

  @Test
  @Order(1)
  void promtoolObjectsToNoMetric() throws Exception {
    String chunkserver = cluster.chunkservers().get(0).httpAddress();
    assertEquals(Set.of(), lint(leader(), "/metrics"));
    assertEquals(Set.of(), lint(chunkserver, "/metrics"));
    // The example configuration of version 0.5.0 has this parameter.
    assertEquals(Set.of(), lint(leader(), "/metrics?deprecated=false"));
  }

  private List<String> query(String expression) throws Exception {
    JsonNode answer =
        new ObjectMapper()
            .readTree(get(api, "/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8)));
    assertEquals("success", answer.path("status").asText(), expression + ": " + answer);
    return answer.at("/data/result").findValues("value").stream()
        .map(each -> each.get(1).asText())
        .filter(each -> !each.equals("NaN"))
        .toList();
  }

  private void awaitData(String expression, boolean present) {
    Awaitility.await(expression)
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> query(expression).isEmpty() != present);
  }

  @Test
  @Order(2)
  void thePageShowsTheClusterAndAFailedDisk() throws Exception {
    String hostile = "<img src=x onerror=document.title=1> & #?";
    fs.mkdirs("/users/" + hostile);
    fs.create("/users/" + hostile + "/inside");
    String markup = "<script>document.title=1</script><img src=x>";
    fs.append("/users/" + hostile + "/inside", markup.getBytes(UTF_8));
    fs.setQuota("/users/" + hostile, 10, QuotaInfo.UNLIMITED);
    fs.createSnapshot("/users", "/monday");
    fs.append("/users/" + hostile + "/inside", "!".getBytes(UTF_8));
    byte[] binary = new byte[(2 << 20) + 7];
    new Random(1).nextBytes(binary);
    binary[5] = 0;
    fs.create("/data.bin", new FileSettings(0, 0, 4 << 20));
    fs.append("/data.bin", binary);
    fs.trim("/data.bin", 5);
    Transaction open = fs.transaction(hostile, 7);
    try (Browser browser = new Browser(directory)) {
      browser.open("http://" + leader() + "/");
      browser.awaitText("health", "^HEALTHY$");
      browser.awaitText("masters", "(\\t(LEADER|FOLLOWER)\\t\\d+\\t\\d+\\t\\d+\\t.*){3}");
      browser.awaitText("disks", "(disk\\d\\tin service.*){9}");
      browser.awaitText("records", "^[1-9]");
      browser.awaitText("p99", "\\d ms");
      browser.awaitText("files", "users/");
      browser.clickLink("users/");
      browser.awaitText("files", Pattern.quote(hostile));
      browser.clickLink(hostile + "/");
      browser.awaitText("files", "inside[^\\n]*\\t45 B\\t");
      browser.clickLink("inside");
      browser.awaitText("preview", "^" + Pattern.quote(markup) + "!$");
      browser.awaitText(
          "totals", "Files\\t3\\t3\\t\\d.*Trash\\t0\\t0\\t0 B.*Snapshots\\t1\\t2\\t44 B");
      browser.awaitText("quotas", Pattern.quote(hostile) + "\\s+1 of 10");
      browser.awaitUnused("tiers");
      browser.awaitText("snapshots", "/monday\\t/users\\t.*complete");
      browser.awaitText("transactions", "OPEN\\t" + Pattern.quote(hostile) + "\\t7");
      open.abort();
      assertEquals(
          "0 OnceFS master",
          browser.script("return document.images.length + ' ' + document.title"));

      browser.open("http://" + leader() + "/#file=/data.bin");
      browser.awaitText(
          "files", "2,097,154 bytes.*Trimmed\\tthe first 5 B.*0000  00 .*first 16.0 KiB");
      browser.script("byId('save').click()");
      assertArrayEquals(
          Arrays.copyOfRange(binary, 5, binary.length), browser.awaitDownload("data.bin"));

      browser.open("http://" + leader() + "/#path=/missing");
      browser.awaitText("files", "/missing");

      cluster.pull(2, 1);
      browser.awaitText("disks", "disk1\\tfailed\\t");
      browser.awaitText("problems", "DISK_FAILED.*disk1.*oncefs format chunkserver");
      browser.awaitText("health", "^DEGRADED$");

      browser.open("http://" + cluster.chunkservers().get(2).httpAddress() + "/");
      browser.awaitText("disks", "disk1\\tfailed: .*disk0\\tin service.*disk2\\tin service");
    }
  }

  @Test
  @Order(1)
  void everyMasterServesBoundedPiecesOfOneVersionAsAttachments() throws Exception {
    fs.append("/page.html", "<b>bold</b>".getBytes(UTF_8));
    String content = "/v1/file/content?path=/page.html";
    for (LocalCluster.Endpoint each : cluster.masters().endpoints()) {
      var piece =
          client.send(
              HttpRequest.newBuilder(
                      URI.create("http://" + each.http() + content + "&offset=3&length=4"))
                  .build(),
              BodyHandlers.ofString());
      assertEquals("bold", piece.body());
      assertEquals(
          List.of("application/octet-stream", "attachment", "nosniff"),
          Stream.of("Content-Type", "Content-Disposition", "X-Content-Type-Options")
              .map(name -> piece.headers().firstValue(name).orElse(""))
              .toList());
    }
    assertEquals("", get(leader(), content + "&offset=99"));
    assertTrue(get(leader(), content + "&length=1048577").contains("at most 1048576"));
    assertTrue(get(leader(), content + "&offset=-1").contains("INVALID"));
    String pinned =
        content
            + "&version="
            + new ObjectMapper()
                .readTree(get(leader(), "/v1/file?path=/page.html"))
                .path("version")
                .asText();
    fs.append("/page.html", "!".getBytes(UTF_8));
    assertEquals("<b>bold</b>!", get(leader(), pinned));
    fs.truncate("/page.html", 3);
    assertTrue(get(leader(), pinned).contains("replaced or truncated"));
    fs.delete("/page.html", false);
    fs.emptyTrash("/");
  }

  @Test
  @Order(3)
  void everyDashboardQueryAndEveryMetricOfAnAlertHasData() throws Exception {
    List<String> queries = new ArrayList<>();
    try (Stream<Path> dashboards = Files.list(DEPLOY.resolve("grafana"))) {
      for (Path each : dashboards.toList()) {
        queries.addAll(new ObjectMapper().readTree(each.toFile()).findValuesAsText("expr"));
      }
    }
    assertTrue(queries.size() > 25, queries::toString);
    Pattern.compile("oncefs_\\w+")
        .matcher(Files.readString(directory.resolve("alerts.yml")))
        .results()
        .map(MatchResult::group)
        // This cluster has no certificates.
        .filter(name -> !name.contains("certificate"))
        .forEach(queries::add);
    try (Gateway gateway =
        SdkClients.startGateway(cluster.masters().masters(), TlsSettings.PLAINTEXT)) {
      HttpRequest refused =
          HttpRequest.newBuilder(URI.create(gateway.streamsEndpoint() + "/.ingest/logs/app.gz"))
              .POST(HttpRequest.BodyPublishers.ofString("x"))
              .build();
      assertEquals(409, client.send(refused, BodyHandlers.discarding()).statusCode());
      for (String each : queries) {
        awaitData(each.replace("$cluster", "prod").replace("$__rate_interval", "1m"), true);
      }
      awaitData("ALERTS{alertname='OnceFSIngestRefused',path='/logs/app.gz'}", true);
    }
    awaitData("ALERTS{alertname='OnceFSDiskFailed',disk=~'.*server 2/disk1'}", true);
  }

  @Test
  @Order(4)
  @Tag("full")
  void killingTwoMastersFiresTheNoLeaderAlertUntilTheyReturn() throws Exception {
    String alert = "ALERTS{alertname='OnceFSNoLeader',cluster='prod'}";
    awaitData("oncefs_master_leader_ready == 1", true);
    awaitData(alert, false);
    int leader = cluster.masters().leader();
    // The leader survives, and has to notice that it has lost its majority.
    cluster.masters().killMaster((leader + 1) % 3);
    cluster.masters().killMaster((leader + 2) % 3);
    awaitData(alert.replace("}", ",alertstate='firing'}"), true);
    cluster.masters().startMaster((leader + 1) % 3);
    cluster.masters().startMaster((leader + 2) % 3);
    awaitData(alert, false);
  }
}
