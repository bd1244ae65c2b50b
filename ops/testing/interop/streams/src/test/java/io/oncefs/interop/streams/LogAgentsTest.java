package io.oncefs.interop.streams;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.interop.cluster.Checkout;
import io.oncefs.interop.cluster.Contents;
import io.oncefs.interop.cluster.LiveCluster;
import io.oncefs.interop.cluster.Processes;
import io.opentelemetry.api.logs.Severity;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.logs.export.LogRecordExporter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real agents with the manual's settings, and a secure cluster whose gateway has 256 MiB of heap.
 */
class LogAgentsTest {
  private static final int RECORDS = 10_000;
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final ObjectMapper JACKSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  private static final String JSON = "Content-Type: application/json";
  private static final String GZIP = "Content-Encoding: gzip";
  private static final String CHUNKED = "Transfer-Encoding: chunked";

  private static LiveCluster cluster;
  private static OnceFs fs;
  private static int port;
  private static Path authority;
  private static List<String> key;

  @TempDir private Path work;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @BeforeAll
  static void start() throws Exception {
    cluster = LiveCluster.startSmall(true);
    fs = cluster.client();
    authority = cluster.directory().resolve("pki/admin/ca.crt");
    fs.mkdirs("/logs");
    fs.chown("/logs", "agent", "");
    key =
        Pattern.compile("AWS_(?:ACCESS_KEY_ID|SECRET_ACCESS_KEY)=(\\S+)")
            .matcher(cluster.oncefs("access-key", "create", "agent"))
            .results()
            .map(each -> each.group(1))
            .toList();
    startGateway();
  }

  private static void startGateway() throws Exception {
    port = cluster.addGateway(0, "-XX:TieredStopAtLevel=1") + 1;
  }

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  @AfterAll
  static void stop() {
    fs.close();
    cluster.close();
  }

  /** Returns a block of the manual that writes into a directory of this cluster. */
  private static String example(String language, String directory) throws IOException {
    return Checkout.manualBlock("log-agents.md", language)
        .replace(":9601/.ingest/logs", ":" + port + "/.ingest" + directory)
        .replace("/etc/oncefs/ca.crt", authority.toString())
        .replace("KEY_ID", key.get(0))
        .replace("SECRET", key.get(1));
  }

  private static OpenTelemetrySdk sdk(String directory, UnaryOperator<LogRecordExporter> wrapper)
      throws IOException {
    // The tests emit all records at once, and a busy machine must not make the exporter repeat any.
    Map<String, String> settings =
        new HashMap<>(
            Map.of("otel.blrp.max.queue.size", "" + RECORDS, "otel.exporter.otlp.timeout", "50s"));
    example("properties", directory)
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(pair -> settings.put(pair[0].toLowerCase(Locale.ROOT).replace('_', '.'), pair[1]));
    return AutoConfiguredOpenTelemetrySdk.builder()
        .disableShutdownHook()
        .addPropertiesCustomizer(environment -> settings)
        .addLogRecordExporterCustomizer((exporter, config) -> wrapper.apply(exporter))
        .build()
        .getOpenTelemetrySdk();
  }

  private static void emit(OpenTelemetrySdk sdk, List<String> messages) {
    messages.forEach(
        each -> sdk.getLogsBridge().get("test").logRecordBuilder().setBody(each).emit());
  }

  private static List<String> messages(int from, int to) {
    return IntStream.range(from, to).mapToObj(n -> "record \"" + n + "\" é").toList();
  }

  private static String run(String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().retainAll(Set.of("PATH"));
    return Processes.run(builder, PATIENCE);
  }

  /** Sends a file with curl, and returns the status. It repeats the request after status 503. */
  private static int post(String path, Path body, String... headers) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "curl",
                "-sS",
                "--retry",
                "5",
                "-w",
                "%{http_code}",
                "--cacert",
                authority.toString(),
                "-u",
                String.join(":", key),
                "--data-binary",
                "@" + body,
                "https://127.0.0.1:" + port + "/.ingest" + path));
    Stream.of(headers).forEach(each -> command.add("-H" + each));
    String output = run(command.toArray(String[]::new));
    return Integer.parseInt(output.substring(output.length() - 3));
  }

  private Path file(byte[] bytes) throws IOException {
    return Files.write(Files.createTempFile(work, "body", ""), bytes);
  }

  /** Returns a file that decompresses to many copies of the bytes. */
  private Path gzip(byte[] bytes, int copies) throws IOException {
    ByteArrayOutputStream member = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(member)) {
      out.write(bytes);
    }
    return file(member.toString(ISO_8859_1).repeat(copies).getBytes(ISO_8859_1));
  }

  private static String read(String path) throws IOException {
    return Contents.text(fs, path);
  }

  private static long length(String path) throws IOException {
    return fs.exists(path) ? fs.length(path) : 0;
  }

  /** Waits for the last record, and returns one member of each line. Glued lines do not parse. */
  private static List<String> awaitAll(String path, String member) throws IOException {
    await()
        .pollInterval(Duration.ofMillis(500))
        .atMost(PATIENCE)
        .until(() -> fs.exists(path) && read(path).contains("record \\\"" + (RECORDS - 1)));
    List<String> values = new ArrayList<>();
    for (String line : read(path).lines().toList()) {
      values.add(JACKSON.readTree(line).get(member).asText());
    }
    return values;
  }

  @Test
  void theCurlExamplesStoreWhatTheManualSays() throws Exception {
    assertEquals(
        "200\n204\n", run("bash", "-euc", example("sh", "/logs") + example("bash", "/logs")));
    assertEquals(example("text", ""), read("/logs/app.jsonl"));
    assertEquals("{\"order\":1}\n", read("/logs/orders.jsonl"));
  }

  @Test
  void anOtlpRecordBecomesTheLineInTheManual() throws Exception {
    Instant time = Instant.parse("2026-01-31T12:00:00Z");
    Span span =
        Span.wrap(
            SpanContext.create(
                "5b8efff798038103d269b633813fc60c",
                "eee19b7ec3c1b174",
                TraceFlags.getSampled(),
                TraceState.getDefault()));
    try (OpenTelemetrySdk sdk = sdk("/logs/one", UnaryOperator.identity())) {
      sdk.getLogsBridge()
          .loggerBuilder("checkout")
          .setInstrumentationVersion("1.2")
          .build()
          .logRecordBuilder()
          .setTimestamp(time)
          .setObservedTimestamp(time.plusSeconds(1))
          .setSeverity(Severity.WARN)
          .setSeverityText("WARN")
          .setEventName("payment")
          .setBody("card declined")
          .setAttribute("order", 7L)
          .setContext(Context.root().with(span))
          .emit();
      assertTrue(sdk.getSdkLoggerProvider().forceFlush().join(5, TimeUnit.MINUTES).isSuccess());
    }
    JsonNode line = JACKSON.readTree(read("/logs/one/otel.jsonl"));
    ((ObjectNode) line.get("resource")).retain("service.name");
    assertEquals(example("json", "").replaceAll("\n ?", ""), line.toString());
  }

  @Test
  void eachRecordOfBothAgentsIsStoredOnce() throws Exception {
    List<String> all = messages(0, RECORDS);
    try (SyslogNg syslog = new SyslogNg(work, example("conf", "/logs/calm"));
        OpenTelemetrySdk sdk = sdk("/logs/calm", UnaryOperator.identity())) {
      syslog.send(all);
      emit(sdk, all);
      assertIterableEquals(all, awaitAll("/logs/calm/otel.jsonl", "body"));
      String log = syslog.log();
      assertIterableEquals(all, awaitAll("/logs/calm/syslog.jsonl", "message"), log);
    }
  }

  @Test
  void syslogNgKeepsItsBatchWhileAQuotaIsFull() throws Exception {
    fs.mkdirs("/logs/full");
    fs.chown("/logs/full", "agent", "");
    fs.setQuota("/logs/full", 10, 10);
    List<String> last = messages(RECORDS - 10, RECORDS);
    try (SyslogNg syslog = new SyslogNg(work, example("conf", "/logs/full"))) {
      syslog.send(last);
      // After some statuses, it drops a batch at the third attempt.
      await()
          .atMost(PATIENCE)
          .until(() ->
              syslog.log().lines().filter(line -> line.contains("status_code='503'")).count() > 3);
      fs.clearQuota("/logs/full");
      assertEquals(last, awaitAll("/logs/full/syslog.jsonl", "message"));
    }
  }

  @Test
  void threeKillsOfTheGatewayLoseNothingAndDoubleNothingOfAProducer() throws Exception {
    String large = "/logs/large.jsonl";
    fs.newFile(large).settings(new FileSettings(0, 0, 64 << 10)).create();
    fs.chown(large, "agent", "");
    try (SyslogNg syslog = new SyslogNg(work, example("conf", "/logs/killed"));
        OpenTelemetrySdk plain = sdk("/logs/killed", otlp -> new RepeatingExporter(otlp, false));
        OpenTelemetrySdk numbered =
            sdk("/logs/numbered", otlp -> new RepeatingExporter(otlp, true))) {
      for (int round = 0; round < 3; round++) {
        List<String> third = messages(RECORDS * round / 3, RECORDS * (round + 1) / 3);
        Path body = padded(third);
        String[] producer = {"Producer-Id: curl", "Producer-Epoch: 0", "Producer-Seq: " + round};
        Map<String, Long> before = new HashMap<>();
        for (String path :
            List.of(
                large,
                "/logs/killed/syslog.jsonl",
                "/logs/killed/otel.jsonl",
                "/logs/numbered/otel.jsonl")) {
          before.put(path, length(path));
        }
        var _ = threads.submit(() -> post(large, body, producer));
        emit(plain, third);
        emit(numbered, third);
        syslog.send(third);
        before.forEach((path, length) ->
            await()
                .pollInterval(Duration.ofMillis(20))
                .atMost(PATIENCE)
                .until(() -> length(path) > length));
        cluster.kill("gateway-" + (port - 1));
        System.out.println(
            "killed after "
                + (length(large) - before.get(large))
                + " of "
                + Files.size(body)
                + " bytes of one body");
        startGateway();
        assertEquals(2, post(large, body, producer) / 100);
      }
      List<String> all = messages(0, RECORDS);
      assertIterableEquals(all, awaitAll(large, "message"));
      assertIterableEquals(all, awaitAll("/logs/numbered/otel.jsonl", "body"));
      for (List<String> stored :
          List.of(
              awaitAll("/logs/killed/syslog.jsonl", "message"),
              awaitAll("/logs/killed/otel.jsonl", "body"))) {
        assertIterableEquals(all, stored.stream().distinct().toList());
        System.out.println(
            (stored.size() - RECORDS) + " records were doubled without producer headers");
      }
    }
  }

  /** Returns a body that takes many appends of 64 KiB. */
  private Path padded(List<String> messages) throws IOException {
    return Files.write(
        Files.createTempFile(work, "body", ""),
        messages.stream()
            .map(each ->
                JACKSON
                    .createObjectNode()
                    .put("message", each)
                    .put("padding", "x".repeat(600))
                    .toString())
            .toList());
  }

  @Test
  void bodiesAsAgentsSendThemGiveTheSameRecords() throws Exception {
    String lines = "{\"m\":\"é\"}\n{\"m\":\"\uFFFD\"}\n";
    byte[] invalid = lines.replace('\uFFFD', '?').getBytes(UTF_8);
    invalid[invalid.length - 4] = (byte) 0xFF;
    List<Map.Entry<String, byte[]>> bodies =
        List.of(
            Map.entry("application/x-ndjson", lines.strip().getBytes(UTF_8)),
            Map.entry("application/x-ndjson;charset=\"UTF-8\"", invalid),
            Map.entry(
                "Application/JSON; charset=utf8",
                ("\uFEFF" + lines.replace("\n", "\r\n")).getBytes(UTF_8)),
            Map.entry(
                "application/json; charset=unknown",
                lines.lines().toList().toString().getBytes(UTF_8)),
            Map.entry("text/plain; charset=ISO-8859-1", lines.getBytes(UTF_8)),
            Map.entry("text/plain; charset=utf-16", lines.getBytes(UTF_16)),
            Map.entry("", lines.replace("\n", "\n".repeat(200_000)).getBytes(UTF_8)));
    for (Map.Entry<String, byte[]> each : bodies) {
      String type = "Content-Type: " + each.getKey();
      assertEquals(200, post("/logs/forms", file(each.getValue()), type), type);
      assertEquals(200, post("/logs/forms", file(each.getValue()), type, CHUNKED), type);
      assertEquals(200, post("/logs/forms", gzip(each.getValue(), 1), type, GZIP, CHUNKED), type);
    }
    String original =
        Base64.getEncoder()
            .encodeToString(Arrays.copyOfRange(invalid, invalid.length - 10, invalid.length - 1));
    String withOriginal =
        lines.replace("\uFFFD\"", "\uFFFD\",\"oncefs.base64\":\"" + original + "\"");
    assertEquals(
        lines.repeat(3) + withOriginal.repeat(3) + lines.repeat(3 * (bodies.size() - 2)),
        read("/logs/forms"));
  }

  /** The gateway exits if it runs out of memory. */
  @Test
  void theLargestAndDeepestBodiesAreStoredWhileLargerOnesAreRefused() throws Exception {
    String mebibyte = ("{\"m\":\"" + "x".repeat(1_015) + "\"}\n").repeat(1_024);
    Path largest = file(mebibyte.repeat(32).getBytes(UTF_8));
    Path compressed = gzip(mebibyte.getBytes(UTF_8), 32);
    Path tooLarge = file(new byte[(32 << 20) + 1]);
    Path tenGibibytes = gzip(new byte[1 << 20], 10 << 10);
    Path deep = gzip("[".repeat(1 << 20).getBytes(UTF_8), 32);
    List<Map.Entry<Integer, Future<Integer>>> answers = new ArrayList<>();
    answers.add(Map.entry(200, threads.submit(() -> post("/logs/largest", largest, CHUNKED))));
    answers.add(Map.entry(200, threads.submit(() -> post("/logs/largest", compressed, GZIP))));
    answers.add(Map.entry(413, threads.submit(() -> post("/logs/refused", tooLarge))));
    answers.add(Map.entry(413, threads.submit(() -> post("/logs/refused", tooLarge, CHUNKED))));
    answers.add(Map.entry(413, threads.submit(() -> post("/logs/refused", tenGibibytes, GZIP))));
    for (int i = 0; i < 10; i++) {
      answers.add(Map.entry(200, threads.submit(() -> post("/logs/deep", deep, JSON, GZIP))));
    }
    for (Map.Entry<Integer, Future<Integer>> each : answers) {
      assertEquals(each.getKey(), each.getValue().get());
    }
    assertEquals(64 << 20, fs.length("/logs/largest"));
    // Each became a message in pieces, which add a little to its length.
    assertEquals(10, fs.length("/logs/deep") / (32 << 20));
    assertFalse(fs.exists("/logs/refused"));
  }
}
