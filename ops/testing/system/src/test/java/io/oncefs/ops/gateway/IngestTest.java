package io.oncefs.ops.gateway;

import static io.oncefs.ops.gateway.StreamClient.header;
import static io.oncefs.ops.gateway.StreamClient.producer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaInfo;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.security.SecureCluster;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** The ingest route of two gateways of a secure cluster. */
@Tag("long")
class IngestTest {
  @RegisterExtension static final SecureCluster CLUSTER = new SecureCluster(1, 2, Map.of());

  private static final String JSON = "Content-Type: application/json";

  private static OnceFs fs;
  private static Gateway gateway;
  private static StreamClient a;
  private static StreamClient b;
  private static StreamClient bob;

  @BeforeAll
  static void start() throws Exception {
    fs = CLUSTER.admin;
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, SdkClients.trust(CLUSTER).getTrustManagers(), null);
    HttpClient http = HttpClient.newBuilder().sslContext(tls).build();
    gateway = SdkClients.startGateway(CLUSTER);
    a = new StreamClient(http, gateway.streamsEndpoint(), newKey("alice"));
    b = new StreamClient(http, SdkClients.startGateway(CLUSTER).streamsEndpoint(), a.bearer());
    bob = a.as(newKey("bob"));
    CLUSTER.give("/logs", "alice", SecureCluster.mode("755"));
  }

  private static String newKey(String user) throws IOException {
    AccessKey key = new AccessKeys(fs).create(user, List.of());
    return key.id() + ":" + key.secret();
  }

  private static String basic(String key) {
    return "Authorization: Basic " + Base64.getEncoder().encodeToString(key.getBytes(UTF_8));
  }

  private static int ingest(StreamClient client, String path, String body, String... headers) {
    return client.status("POST", "/.ingest" + path, body, headers);
  }

  private static void createWithSmallChunks(String path) throws IOException {
    fs.newFile(path).settings(new FileSettings(0, 0, 64 << 10)).create();
    fs.chown(path, "alice", "");
  }

  /** Returns lines of about 1 KB. */
  private static String numbered(int from, int count) {
    return IntStream.range(from, from + count)
        .mapToObj(n -> "{\"n\":" + n + ",\"m\":\"" + "x".repeat(1_000) + "\"}\n")
        .collect(Collectors.joining());
  }

  private static void assertContent(String expected, String path) throws IOException {
    assertIterableEquals(expected.lines().toList(), CLUSTER.read(path).lines().toList());
  }

  private static long count(String name) {
    return gateway.metrics().counter(name).getCount();
  }

  @Test
  void anotherBodyUnderAUsedNumberIsRefused() throws IOException {
    createWithSmallChunks("/logs/restart");
    List<String> bodies = List.of(numbered(0, 1), numbered(1, 200), numbered(201, 1));
    for (int seq = 0; seq < bodies.size(); seq++) {
      assertEquals(200, ingest(a, "/logs/restart", bodies.get(seq), producer("p", 0, seq)));
    }
    for (int seq = 0; seq < bodies.size(); seq++) {
      assertEquals(204, ingest(b, "/logs/restart", bodies.get(seq), producer("p", 0, seq)));
      assertEquals(409, ingest(b, "/logs/restart", numbered(500, 1), producer("p", 0, seq)));
      assertEquals(409, ingest(b, "/logs/restart", numbered(500, 200), producer("p", 0, seq)));
    }
    assertContent(numbered(0, 202), "/logs/restart");
  }

  @Test
  void anEndpointMayEndWithASlashOrHaveTheParameterObjects() throws IOException {
    List<String> ends =
        List.of("/", "//v1/logs", "/v1/logs/", "/v1/logs//v1/logs", "?objects=true");
    for (String each : ends) {
      assertEquals(200, ingest(a, "/logs/slash" + each, "404", JSON), each);
    }
    assertContent("{\"message\":\"404\"}\n".repeat(ends.size()), "/logs/slash");
    assertEquals(404, ingest(a, "/logs/slash//v1/traces/", "{}", JSON));
    assertEquals(400, ingest(a, "//", "{}", JSON));
  }

  @Test
  void concurrentFirstRequestsCreateOneJsonStream() {
    List<CompletableFuture<HttpResponse<String>>> answers =
        Stream.of(a, b, a, b)
            .map(each ->
                each.start(
                    "POST", "/.ingest/logs/new/app", "x", HttpResponse.BodyHandlers.ofString()))
            .toList();
    answers.forEach(each -> assertEquals(200, each.join().statusCode(), each.join().body()));
    assertEquals(
        "[" + "{\"message\":\"x\"},".repeat(3) + "{\"message\":\"x\"}]",
        a.get("/logs/new/app").body());
  }

  /** A quota stops attempts in the middle of their bodies, as a crash would. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void interruptedAndCompetingAttemptsStoreEachLineOnce(int seed) throws IOException {
    Random random = new Random(seed);
    String directory = "/logs/model-" + seed;
    String path = directory + "/log";
    createWithSmallChunks(path);
    int lines = 0;
    for (int step = 0; step < 8; step++) {
      String[] headers = producer("p", step / 4, step % 4);
      boolean interrupted = step % 3 == 0;
      int count = interrupted ? 700 : random.nextInt(130);
      String body = numbered(lines, count);
      lines += count;
      if (interrupted) {
        long before = fs.length(path);
        fs.setQuota(directory, QuotaInfo.UNLIMITED, before + 150_000 + random.nextInt(150_000));
        assertEquals(503, ingest(a, path, body, headers));
        assertTrue(fs.length(path) > before && fs.length(path) < before + body.length());
        fs.clearQuota(directory);
        assertEquals(409, ingest(b, path, numbered(100_000, count), headers));
      }
      assertEquals(
          step == 4 ? 400 : 409, ingest(b, path, body, producer("p", step / 4, step % 4 + 1)));
      List<CompletableFuture<HttpResponse<String>>> answers =
          Stream.of(a, b, b)
              .map(each ->
                  each.start(
                      "POST",
                      "/.ingest" + path,
                      body,
                      HttpResponse.BodyHandlers.ofString(),
                      headers))
              .toList();
      answers.forEach(each -> assertEquals(2, each.join().statusCode() / 100, each.join().body()));
      assertEquals(204, ingest(a, path, body, headers));
    }
    assertEquals(403, ingest(a, path, numbered(0, 200), producer("p", 0, 4)));
    assertContent(numbered(0, lines), path);
  }

  @Test
  void aRetrySkipsStoredLinesWhereverTheEarlierAttemptEndedItsParts() throws IOException {
    createWithSmallChunks("/logs/resumed");
    fs.sharedWriter(fs.stat("/logs/resumed").id(), "producer-parts:3:p")
        .appendAfter(0, 10, numbered(0, 10).getBytes(UTF_8));
    assertEquals(200, ingest(a, "/logs/resumed", numbered(0, 150), producer("p", 3, 0)));
    assertContent(numbered(0, 150), "/logs/resumed");
  }

  @Test
  void invalidAndOverlongRecordsAreStoredAndCounted() throws IOException {
    createWithSmallChunks("/logs/long");
    List<String> names =
        List.of(
            "gateway.ingest-records",
            "gateway.ingest-invalid-records",
            "gateway.ingest-split-records");
    List<Long> before = names.stream().map(IngestTest::count).toList();
    assertEquals(200, ingest(a, "/logs/long", "{\n\"" + "y".repeat(100_000) + "\"\n}", JSON));
    assertEquals(100_000, CLUSTER.read("/logs/long").chars().filter(each -> each == 'y').count());
    assertEquals(
        List.of(before.get(0) + 3, before.get(1) + 2, before.get(2) + 1),
        names.stream().map(IngestTest::count).toList());
  }

  @Test
  void aLineThatWasLeftOpenIsEndedFirst() throws IOException {
    String path = "/logs/open";
    CLUSTER.write(path, "uploaded");
    fs.chown(path, "alice", "");
    assertEquals(200, ingest(a, path, "one"));
    fs.append(path, "appended".getBytes(UTF_8));
    assertEquals(200, ingest(a, path, "two", producer("p", 0, 0)));
    fs.truncate(path, fs.length(path) - 2);
    assertEquals(200, ingest(a, path, "three"));
    assertEquals(
        """
        uploaded
        {"message":"one"}
        appended
        {"message":"two"
        {"message":"three"}
        """,
        CLUSTER.read(path));
  }

  @Test
  void aFullQuotaAsksForARetry() throws IOException {
    CLUSTER.give("/full", "alice", SecureCluster.mode("755"));
    fs.setQuota("/full", 1, 10);
    for (String path : List.of("/full/bytes", "/full/names")) {
      HttpResponse<String> refused = a.send("POST", "/.ingest" + path, "x");
      assertEquals(503, refused.statusCode(), refused.body());
      assertEquals("1", header(refused, "Retry-After"));
    }
    fs.clearQuota("/full");
    assertEquals(200, ingest(a, "/full/bytes", "x"));
    assertEquals("{\"message\":\"x\"}\n", CLUSTER.read("/full/bytes"));
  }

  @Test
  void whatCannotPassIsRefusedAndChangesNothing() throws IOException {
    assertEquals(201, a.status("PUT", "/logs/csv", "", "Content-Type: text/csv"));
    assertEquals(200, ingest(a, "/logs/closed", "x", producer("p", 0, 0)));
    fs.finish("/logs/closed");
    for (String path :
        List.of("/logs", "/logs/csv", "/logs/csv/below", "/logs/a.jsonl.gz", "/logs/closed")) {
      assertEquals(409, ingest(a, path, "x"), path);
    }
    assertEquals(204, ingest(a, "/logs/closed", "x", producer("p", 0, 0)));
    assertEquals(409, ingest(a, "/logs/closed", "x", producer("p", 0, 1)));
    assertEquals(200, ingest(a, "/logs/live/app", "x"));
    fs.createSnapshot("/logs/live", "/logs/frozen");
    assertEquals(4, ingest(a, "/logs/frozen/app", "x") / 100);
    assertEquals(403, ingest(a, "/.s3/keys/x", "x"));
    for (String path : List.of("/", "/v1/logs", "/logs/../x")) {
      assertEquals(400, ingest(a, path, "x"), path);
    }
    assertEquals(404, ingest(a, "/logs/never/v1/traces", "x"));
    assertEquals(400, ingest(a, "/logs/never", "x", "Stream-Seq: 1"));
    assertEquals(400, ingest(a, "/logs/never", "{\"resourceLogs\":[1]}", JSON));
    assertFalse(fs.exists("/logs/never"));
  }

  @Test
  void otlpIsAnsweredInItsOwnEncoding() throws IOException {
    String url = "/.ingest/logs/otlp/v1/logs";
    String request =
        "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[{\"body\":{\"stringValue\":\"hi\"}}]}]}]}";
    assertEquals("{}", a.send("POST", url, "{}", JSON).body());
    for (int i = 0; i < 2; i++) {
      assertEquals("{}", a.send("POST", url, request, producer("p", 0, 0, JSON)).body());
    }
    assertEquals("{\"body\":\"hi\"}\n", CLUSTER.read("/logs/otlp"));
    assertEquals(
        "{\"message\":\"the token or access key is not valid\"}",
        a.as("a:b").send("POST", url, request, JSON).body());
    assertEquals(
        "\u0012$the token or access key is not valid",
        a.as("a:b").send("POST", url, "", "Content-Type: application/x-protobuf").body());
  }

  @Test
  void basicAuthenticationIsOnlyForThisRouteAndNotForPages() throws IOException {
    StreamClient agent = a.as(null);
    String page = "Origin: https://example.com";
    assertEquals(200, ingest(agent, "/logs/basic", "1", JSON, basic(a.bearer())));
    assertEquals(200, ingest(a, "/logs/basic", "2", JSON, page));
    long denials = gateway.authenticator().audit().denials();
    assertEquals(403, ingest(agent, "/logs/basic", "3", basic(a.bearer()), page));
    assertEquals(401, agent.status("POST", "/logs/basic", "4", JSON, basic(a.bearer())));
    assertEquals(401, agent.status("GET", "/.ingest/logs/basic", "", basic(a.bearer())));
    for (String wrong :
        List.of(basic(a.bearer() + "x"), basic("alice"), "Authorization: Basic !", JSON)) {
      HttpResponse<String> refused = agent.send("POST", "/.ingest/logs/basic", "5", wrong);
      assertEquals(401, refused.statusCode());
      assertEquals("Bearer", header(refused, "WWW-Authenticate"));
    }
    assertEquals(denials + 7, gateway.authenticator().audit().denials());
    assertEquals(messages("1", "2"), CLUSTER.read("/logs/basic"));
  }

  @Test
  void aUserMustBeAllowedToWriteTheFile() throws IOException {
    assertEquals(403, ingest(bob, "/logs/of-bob", "x"));
    for (int rights = 0; rights < 8; rights++) {
      String path = "/logs/mode-" + rights;
      boolean allowed = (rights & 2) != 0;
      assertEquals(200, ingest(a, path, "x", producer("p", 0, 0)));
      fs.chmod(path, SecureCluster.mode("60" + rights));
      assertEquals(allowed ? 200 : 403, ingest(bob.as(null), path, "x", basic(bob.bearer())), path);
      assertEquals(allowed ? 200 : 401, ingest(bob, path, "x", producer("p", 0, 0)), path);
      assertEquals(
          allowed ? 3 : 1, CLUSTER.read(path).lines().filter(each -> !each.isEmpty()).count());
    }
  }

  @Test
  void aStreamBelowThePrefixKeepsItsUrlButCannotDivertAnotherUser() throws IOException {
    String text = "Content-Type: text/plain";
    assertEquals(405, bob.status("PUT", "/.ingest/logs/shadowed", "1", text));
    CLUSTER.give("/.ingest", "bob", SecureCluster.mode("777"));
    assertEquals(201, bob.status("PUT", "/.ingest/logs/shadowed", "1", text));
    fs.chmod("/.ingest/logs/shadowed", SecureCluster.mode("666"));
    assertEquals(204, bob.status("POST", "/.ingest/logs/shadowed", "2", text));
    assertEquals(204, a.status("POST", "/%2Eingest/logs/shadowed", "3", text));
    assertEquals(503, ingest(a, "/logs/shadowed", "private", text));
    assertEquals(200, ingest(a.as(null), "/logs/shadowed", "private", text, basic(a.bearer())));
    assertEquals("123", bob.get("/.ingest/logs/shadowed").body());
    assertEquals("{\"message\":\"private\"}\n", CLUSTER.read("/logs/shadowed"));
  }

  @Test
  void aWriterWhoCannotReadStillEndsAnOpenLine() throws IOException {
    String path = "/logs/drop";
    CLUSTER.write(path, "uploaded");
    fs.chmod(path, SecureCluster.mode("602"));
    assertEquals(200, ingest(bob, path, "1", JSON));
    assertEquals(200, ingest(bob, path, "2", producer("p", 0, 0, JSON)));
    assertEquals(200, ingest(bob, path, "3", JSON));
    fs.truncate(path, fs.length(path) - messages("3").length());
    // The file has the length at which a line ended before.
    String open = "a".repeat(messages("3").length());
    fs.append(path, open.getBytes(UTF_8));
    assertEquals(200, ingest(bob, path, "4", JSON));
    assertEquals(
        "uploaded\n" + messages("1", "2") + open + "\n" + messages("4"), CLUSTER.read(path));
    assertEquals(403, bob.get(path).statusCode());
  }

  @Test
  void anIngestKeyCanDoNothingElse() throws Exception {
    String printed =
        CommandResult.run(
                "access-key",
                "create",
                "alice",
                "--ingest-only",
                "--config=" + CLUSTER.home.configuration())
            .out();
    AccessKey key = new AccessKeys(fs).find(printed.split("[=\n]", -1)[1]).orElseThrow();
    StreamClient agent = a.as(key.id() + ":" + key.secret());
    assertEquals(200, ingest(agent, "/logs/own", "1", JSON));
    assertEquals(200, ingest(a.as(null), "/logs/own", "2", JSON, basic(agent.bearer())));
    assertEquals(401, ingest(a.as(key.id() + ":wrong"), "/logs/own", "3", JSON));
    for (String method : List.of("GET", "HEAD", "PUT", "POST", "DELETE")) {
      assertEquals(401, agent.status(method, "/logs/own", "", JSON), method);
    }
    try (S3Client s3 = SdkClients.secure(CLUSTER, gateway, key)) {
      assertEquals(
          403,
          assertThrows(
                  S3Exception.class,
                  () -> s3.getObjectAsBytes(get -> get.bucket("logs").key("own")))
              .statusCode());
    }
    assertEquals(messages("1", "2"), CLUSTER.read("/logs/own"));
    // Earlier versions would let any key with this attribute read.
    assertFalse(fs.attributes("/.s3/keys/" + key.id()).containsKey("secret"));
  }

  @Test
  void aDoubledSuffixNamesTheSameLog() throws IOException {
    for (String suffix : List.of("/v1/logs/v1/logs", "/v1/logs", "")) {
      assertEquals(200, ingest(a, "/logs/doubled" + suffix, "1", JSON));
    }
    assertEquals(messages("1", "1", "1"), CLUSTER.read("/logs/doubled"));
    // Version 0.4.0 made such a directory.
    CLUSTER.give("/logs/earlier", "alice", SecureCluster.mode("755"));
    for (String suffix : List.of("/v1/logs/v1/logs", "/v1/logs", "")) {
      assertEquals(200, ingest(a, "/logs/earlier" + suffix, "1", JSON));
    }
    assertEquals(messages("1", "1", "1"), CLUSTER.read("/logs/earlier/v1/logs"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"755", "775", "777", "1777"})
  void aNewDirectoryHasTheWritePermissionsOfItsParent(String mode) throws IOException {
    String top = "/shared-" + mode;
    CLUSTER.give(top, "alice", SecureCluster.mode(mode));
    assertEquals(200, ingest(a, top + "/monday/noon/a", "x"));
    assertEquals(SecureCluster.mode(mode), fs.permissions(top + "/monday/noon").mode());
    assertEquals(mode.endsWith("7") ? 200 : 403, ingest(bob, top + "/monday/noon/b", "x"));
  }

  @Test
  void rejectedRecordsAreAPartialSuccess() throws IOException {
    String request =
        "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[{},{\"flags\":\"x\"}]}]}]}";
    assertEquals(
        "{\"partialSuccess\":{\"rejectedLogRecords\":\"1\",\"errorMessage\":\"the OTLP field flags"
            + " is malformed; only OTLP logs are supported\"}}",
        a.send("POST", "/.ingest/logs/partial/v1/logs", request, JSON).body());
    // The second record has a number in the place of its body.
    String binary = "\n\010\022\006\022\000\022\002(\001";
    String answer =
        a.send("POST", "/.ingest/logs/partial", binary, "Content-Type: application/x-protobuf")
            .body();
    assertTrue(answer.matches("(?s)\n.\010\001\022.the OTLP field body is malformed.*"), answer);
    assertEquals("{\"body\":null}\n".repeat(2), CLUSTER.read("/logs/partial"));
  }

  @Test
  void anAgentCannotHideTheSegmentsOfADirectory() throws IOException {
    assertEquals(409, ingest(a, "/logs/.segments/web/x", "x"));
    assertEquals(409, ingest(a, "/logs/hidden/.segments", "x"));
    assertFalse(fs.exists("/logs/.segments") || fs.exists("/logs/hidden"));
    CLUSTER.give("/logs/real/.segments", "alice", SecureCluster.mode("755"));
    assertEquals(200, ingest(a, "/logs/real/.segments/x", "x"));
  }

  private static String messages(String... texts) {
    return Stream.of(texts).map("{\"message\":\"%s\"}\n"::formatted).collect(Collectors.joining());
  }
}
