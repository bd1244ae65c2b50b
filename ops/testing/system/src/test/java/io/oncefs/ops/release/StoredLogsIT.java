package io.oncefs.ops.release;

import static io.oncefs.ops.release.StoredDataIT.line;
import static io.oncefs.ops.release.StoredDataIT.lines;
import static io.oncefs.ops.testbed.Contents.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.oncefs.client.LockInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.SeekResult;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.s3.GatewaySettings;
import io.oncefs.ops.testbed.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the cluster that version 0.4.0 wrote, with its locks, time marks and ingested log. {@code
 * ops/testing/compat/locks-and-logs.sh} describes the contents.
 */
@Tag("long")
@Tag("fixed")
class StoredLogsIT {
  private static final int S3_PORT = 14_362;
  private static final String BUCKET = "http://127.0.0.1:" + S3_PORT + "/logs";
  private static final String LOG = "/logs/app.jsonl";
  private static final String INGEST = "http://127.0.0.1:" + (S3_PORT + 1) + "/.ingest" + LOG;
  private static final Duration YEAR = Duration.ofDays(365);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Deque<AutoCloseable> OPENED = new ArrayDeque<>();

  @TempDir private static Path work;
  private static OnceFs fs;

  @BeforeAll
  static void start() throws Exception {
    String fixture = "../compat/fixtures/6eb7c90d.tar.gz";
    assertEquals(
        0, new ProcessBuilder("tar", "-xzf", fixture, "-C", work.toString()).start().waitFor());
    LocalCluster cluster = TestCluster.start(home(), 1, 2);
    OPENED.push(cluster);
    fs = cluster.connect();
    OPENED.push(fs);
    StoredDataIT.assertAtFloor(fs);
    GatewaySettings settings =
        GatewaySettings.of(
            ConfigFactory.parseString("oncefs.gateway.address = \"127.0.0.1:" + S3_PORT + "\"")
                .withFallback(ConfigFactory.parseFile(home().configuration().toFile()))
                .withFallback(ConfigFactory.defaultReference()));
    OPENED.push(
        Gateway.provider().orElseThrow().start(settings, "", new AdminGuard("", any -> false)));
  }

  @AfterAll
  static void stop() throws Exception {
    while (!OPENED.isEmpty()) {
      OPENED.pop().close();
    }
  }

  @Test
  void aFixedLockStillRefuses() throws IOException {
    assertEquals(
        List.of(new LockInfo("/audit", YEAR.multipliedBy(60), YEAR.multipliedBy(50), false)),
        fs.locks().protecting("/audit/log"));
    assertTrue(
        assertThrows(ReadOnly.class, () -> fs.delete("/audit/log", false)).isRefusedByLock());
    assertThrows(OnceFsException.class, () -> fs.locks().lift("/audit"));
    assertThrows(OnceFsException.class, () -> fs.locks().set("/audit", YEAR.multipliedBy(49)));
    fs.locks().set("/audit", YEAR.multipliedBy(50));

    fs.append("/audit/log", line(1_001));
    assertEquals(lines(1, 1_001), text(fs, "/audit/log"));
  }

  @Test
  void aHoldRefusesUntilItIsReleased() throws IOException {
    assertEquals(
        List.of(new LockInfo("/evidence", Duration.ZERO, Duration.ZERO, true)),
        fs.locks().protecting("/evidence/log"));
    assertTrue(
        assertThrows(ReadOnly.class, () -> fs.delete("/evidence/log", false)).isRefusedByLock());
    assertEquals(lines(1, 10), text(fs, "/evidence/log"));

    fs.locks().release("/evidence");
    fs.delete("/evidence/log", false);
  }

  /** The marks of the first file are in the master's tables, and those of the second in its log. */
  @ParameterizedTest
  @ValueSource(strings = {"sealed", "logged"})
  void aSealedChunkIsReadFromATime(String name) throws IOException {
    String path = "/times/" + name;
    assertEquals(
        new SeekResult(fs.stat(path).id(), lines(1, 100).length(), false, false),
        fs.seek(path, middleOf(name)));
    assertEquals(lines(1, 200), text(fs, path));
  }

  /** The marks of an open chunk are only in memory, and all its replicas were killed. */
  @Test
  void anOpenChunkIsReadFromItsStartWithAWarning() throws IOException {
    assertEquals(lines(1, 200), text(fs, "/times/open"));
    assertEquals(
        new SeekResult(fs.stat("/times/open").id(), 0, false, true),
        fs.seek("/times/open", middleOf("open")));
  }

  @Test
  void repeatedIngestRequestsAreNotStoredAgain() throws Exception {
    String stored = saved("ingested.jsonl");
    assertTrue(stored.contains("{\"oncefs.piece\":1,"));
    assertEquals(204, ingest("small", 0, "text/plain", saved("small.body")));
    assertEquals(204, ingest("large", 0, "text/plain", saved("large.body")));
    assertEquals(200, ingest("otlp", 0, "application/json", saved("otlp.body")));
    assertEquals(stored, text(fs, LOG));

    assertEquals(409, ingest("small", 2, "text/plain", "skipped"));
    assertEquals(200, ingest("small", 1, "text/plain", "next"));
    assertEquals(200, ingest("large", 1, "text/plain", saved("large.body")));
    String large =
        stored
            .lines()
            .skip(3)
            .takeWhile(each -> !each.startsWith("{\"time\""))
            .collect(Collectors.joining("\n", "", "\n"));
    assertEquals(stored + "{\"message\":\"next\"}\n" + large, text(fs, LOG));
  }

  @Test
  void segmentsKeepTheirNamesAndBytes() throws Exception {
    String listing = get(BUCKET + "?list-type=2&prefix=app.jsonl/.segments/").body();
    List<String> names = elements("Key", saved("segments.xml"));
    List<String> tags = elements("ETag", saved("segments.xml"));
    assertTrue(names.get(0).endsWith("-sealed.jsonl"), names.toString());
    StringBuilder bytes = new StringBuilder();
    for (int i = 0; i < names.size(); i++) {
      HttpResponse<String> segment = get(BUCKET + "/" + names.get(i));
      assertEquals(List.of(tags.get(i)), segment.headers().allValues("ETag"));
      bytes.append(segment.body());
      // An open segment stays readable, but may be listed under a new name.
      assertTrue(names.get(i).endsWith("-open.jsonl") || listing.contains(names.get(i)), listing);
    }
    assertEquals(saved("ingested.jsonl"), bytes.toString());
  }

  @Test
  void theConsumerResumes() throws IOException {
    assertEquals(
        lines(11, 20).lines().toList(),
        fs.consumer("audit", "/web").poll(Duration.ofMinutes(3)).stream()
            .map(each -> each.text())
            .toList());
  }

  @Test
  void theFollowerResumesAfterItsRotation() throws IOException {
    assertEquals(lines(1, 20), text(fs, "/logs/app"));
    run("append", "/logs/app", "--follow=" + app("app.log"), "--once", "--writer=follower");
    assertEquals(lines(1, 30), text(fs, "/logs/app"));
  }

  @Test
  void aRepeatedTransactionIsNotStoredAgain() throws IOException {
    String order = Files.write(work.resolve("order"), line(1)).toString();
    run(
        "txn",
        "append",
        "--name=shop",
        "--sequence=1",
        "/shop/orders",
        order,
        "/shop/audit",
        order);
    assertEquals(lines(1, 1), text(fs, "/shop/orders"));
    assertEquals(lines(1, 1), text(fs, "/shop/audit"));
  }

  private static DeploymentHome home() {
    return new DeploymentHome(work.resolve("oncefs/local"));
  }

  private static Path app(String name) {
    return work.resolve("app").resolve(name);
  }

  private static String saved(String name) throws IOException {
    return Files.readString(app(name));
  }

  /** Returns a time between the appends of a file's two halves. */
  private static Instant middleOf(String name) throws IOException {
    return Instant.parse(saved(name + ".time").strip());
  }

  private static List<String> elements(String name, String xml) {
    return Pattern.compile("<" + name + ">(.*?)<")
        .matcher(xml)
        .results()
        .map(each -> each.group(1))
        .toList();
  }

  private static void run(String... arguments) {
    CommandResult.runWith(arguments, "--config=" + home().configuration()).exits(0);
  }

  private static HttpResponse<String> get(String url) throws Exception {
    HttpResponse<String> response =
        HTTP.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response;
  }

  private static int ingest(String producer, int sequence, String type, String body)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(INGEST))
            .header("Content-Type", type)
            .header("Producer-Id", producer)
            .header("Producer-Epoch", "0")
            .header("Producer-Seq", String.valueOf(sequence))
            .POST(BodyPublishers.ofString(body))
            .build();
    return HTTP.send(request, BodyHandlers.discarding()).statusCode();
  }
}
