package io.oncefs.ops.release;

import static io.oncefs.ops.release.StoredDataIT.line;
import static io.oncefs.ops.release.StoredDataIT.lines;
import static io.oncefs.ops.testbed.Contents.text;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.typesafe.config.ConfigFactory;
import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.FileInfo;
import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorInfo;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.RecordConsumer;
import io.oncefs.client.SeekResult;
import io.oncefs.client.StoragePolicy;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.s3.GatewaySettings;
import io.oncefs.ops.testbed.Fsck;
import io.oncefs.ops.testbed.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the two clusters that version 0.3.0 wrote, and continues their work. The plaintext one is
 * the object store and the mirror's source of the secure one. {@code
 * ops/testing/compat/write-fixture} describes their contents.
 */
@Tag("long")
@Tag("fixed")
class StoredSitesIT {
  private static final String RELEASE = "33dcb75e";
  private static final int S3_PORT = 14_562;
  private static final String BUCKET = "http://127.0.0.1:" + S3_PORT + "/bucket/";
  private static final String STREAMS = "http://127.0.0.1:" + (S3_PORT + 1) + "/streams/";
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  @TempDir private Path work;
  private LocalCluster plain;
  private SecureSite secure;

  @BeforeEach
  void startPlaintextSite() throws Exception {
    // The ports are part of the stored data, and the tests of Spark and Flink use them too.
    var _ =
        closeLater(FileChannel.open(Path.of("../../target", RELEASE + ".lock"), CREATE, WRITE))
            .lock();
    String fixture = "../compat/fixtures/" + RELEASE + ".tar.gz";
    assertEquals(
        0, new ProcessBuilder("tar", "-xzf", fixture, "-C", work.toString()).start().waitFor());
    Path home = work.resolve("oncefs/local");
    Map<String, String> secrets =
        Map.of(
            "oncefs.chunkserver.key-file",
            home.resolve("image-keys").toString(),
            "oncefs.chunkserver.tier-credentials",
            home.resolve("tier-credentials").toString());
    plain = closeLater(TestCluster.start(new DeploymentHome(home), 1, 2, secrets));
    GatewaySettings settings =
        GatewaySettings.of(
            ConfigFactory.parseString("oncefs.gateway.address = \"127.0.0.1:" + S3_PORT + "\"")
                .withFallback(
                    ConfigFactory.parseFile(work.resolve("oncefs/local/oncefs.conf").toFile()))
                .withFallback(ConfigFactory.defaultReference()));
    closeLater(
        Gateway.provider().orElseThrow().start(settings, "", new AdminGuard("", any -> false)));
    secure = closeLater(new SecureSite(work.resolve("oncefs/secure")));
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    opened.push(resource);
    return resource;
  }

  @AfterEach
  void close() {
    assertAll(opened.stream().map(each -> each::close));
  }

  @Test
  void bothKilledClustersContinue() throws Exception {
    secure.startMaster();
    secure.startChunkservers();
    OnceFs first = closeLater(plain.connect());
    OnceFs second = closeLater(secure.connect());
    assertAll(
        () -> StoredDataIT.assertAtFloor(first),
        () -> StoredDataIT.assertAtFloor(second),
        () -> assertFiles(first),
        () -> assertOldChunksStartEarly(first),
        () -> StoredDataIT.assertPermissions(first),
        () -> StoredDataIT.assertProperties(first),
        () -> StoredDataIT.assertSharedChunks(first),
        () -> StoredDataIT.assertTransactions(first),
        () -> StoredDataIT.assertSinkDirectory(first),
        () -> assertFollowerResumes(first),
        () -> assertObjects(first),
        () -> assertStreams(first),
        () -> assertAccess(second),
        () -> assertEncryptedChunks(second),
        () -> assertConsumerResumes(second),
        () -> assertMirrorSwitchesBack(first, second),
        () -> assertKeyRetires(second),
        this::assertArchiveGrows);
    // The plaintext cluster has two chunkservers, so each chunk lacks its third replica.
    JsonNode findings = CommandResult.run("fsck", "/", "-ojson", "-m", plain.masters()).json();
    assertEquals(Set.of("2 intact replicas of 3"), Set.copyOf(findings.findValuesAsText("detail")));
    Fsck.awaitClean("/", secureConfig());
  }

  @Test
  void theArchiveRestoresALostMaster() throws Exception {
    MoreFiles.deleteRecursively(secure.masterDirectory(), RecursiveDeleteOption.ALLOW_INSECURE);
    assertTrue(restore("--yes").json().get("replayed").asLong() > 0);
    secure.startChunkservers();
    run("metadata", "report", "--wait=3m", secureConfig());
    run("metadata", "confirm", "--yes", secureConfig());

    OnceFs fs = closeLater(secure.connect());
    assertAll(
        () -> StoredDataIT.assertAtFloor(fs),
        () -> assertAccess(fs),
        () -> assertEncryptedChunks(fs),
        () -> assertConsumerResumes(fs),
        () -> assertEquals(lines(1, 20), text(fs, "/copy/log")));
  }

  @Test
  void copiesKeepTheirKeyWithoutARaiseByTheOperator() throws Exception {
    OnceFs fs = closeLater(plain.connect());
    String config = "--config=" + work.resolve("oncefs/local/oncefs.conf");
    run("key", "create", "red", config);
    Files.writeString(
        work.resolve("oncefs/local/tier-credentials"),
        "[own]\naws_access_key_id=a\naws_secret_access_key=a\n");
    run("tier", "set", "own", "s3://bucket/own", "--endpoint=http://127.0.0.1:" + S3_PORT, config);
    for (String each : List.of("/bucket/object", "/streams/orders")) {
      fs.setStoragePolicy(each, new StoragePolicy("own", Duration.ofDays(3_650)).encrypted("red"));
    }
    HttpRequest copy = put(BUCKET + "copy", "x-amz-copy-source", "/bucket/object");
    HttpRequest fork = put(STREAMS + "fork", "Stream-Forked-From", "/streams/orders");

    assertEquals(200, http.send(copy, BodyHandlers.discarding()).statusCode());
    assertEquals(201, http.send(fork, BodyHandlers.discarding()).statusCode());
    run("cp", "/bucket/object", "/clone", config);

    for (String each : List.of("/bucket/copy", "/streams/fork", "/clone")) {
      assertEquals("red", fs.storagePolicy(each).map(it -> it.policy().key()).orElse(""), each);
    }
  }

  private static HttpRequest put(String url, String... headers) {
    return HttpRequest.newBuilder(URI.create(url))
        .headers(headers)
        .PUT(BodyPublishers.noBody())
        .build();
  }

  private static void assertFiles(OnceFs fs) throws IOException {
    assertEquals(lines(1, 2_000), text(fs, "/data/numbers"));
    assertEquals(lines(1, 20_000), text(fs, "/data/large"));
    assertEquals(lines(1, 10), text(fs, "/after-backup"));
    assertWriterContinues(fs, "/logs/events", 2_100);
    fs.undelete("/deleted");
    assertEquals(lines(1, 100), text(fs, "/deleted"));
  }

  private static void assertOldChunksStartEarly(OnceFs fs) throws IOException {
    FileInfo file = fs.stat("/data/large");
    Instant written = Instant.ofEpochMilli(file.createdMillis()).plusSeconds(1);
    assertEquals(new SeekResult(file.id(), 0, false, true), fs.seek(file.path(), written));
    assertEquals(0, fs.offsetAt(file.path(), Instant.MIN));
    assertEquals(file.length(), fs.offsetAt(file.path(), Instant.MAX));
  }

  /** Repeats an early append and the last one, and then appends the next line. */
  private static void assertWriterContinues(OnceFs fs, String path, int last) throws IOException {
    try (Appender writer = fs.appender(path).writer("ingest").open()) {
      for (int each : List.of(7, last, last + 1)) {
        assertEquals(
            new AppendResult(
                lines(1, each - 1).length(), line(each).length, each, each <= last, false),
            writer.append(each, line(each)));
      }
    }
    assertEquals(lines(1, last + 1), text(fs, path));
  }

  private void assertFollowerResumes(OnceFs fs) throws IOException {
    assertEquals(lines(1, 20), text(fs, "/logs/app"));
    run(
        "append",
        "/logs/app",
        "--follow",
        work.resolve("app/app.log").toString(),
        "--once",
        "--writer=follower",
        "--masters=" + plain.masters());
    assertEquals(lines(1, 30), text(fs, "/logs/app"));
  }

  private void assertObjects(OnceFs fs) throws Exception {
    HttpResponse<String> object = get(BUCKET + "object");
    assertEquals(lines(1, 10), object.body());
    assertEquals(List.of("blue"), object.headers().allValues("x-amz-meta-colour"));
    assertEquals(
        List.of(savedHeader("appended", "ETag")),
        get(BUCKET + "appended").headers().allValues("ETag"));

    String upload =
        BUCKET + "unfinished?uploadId=" + find("<UploadId>(.*?)<", get(BUCKET + "?uploads").body());
    String parts =
        "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber>%s</Part></CompleteMultipartUpload>";
    assertEquals(
        200,
        post(
            upload,
            parts.formatted(find("(<ETag>.*</ETag>)", get(upload).body())),
            "Content-Type",
            "text/xml"));
    assertEquals(lines(1, 20), text(fs, "/bucket/unfinished"));
  }

  private void assertStreams(OnceFs fs) throws Exception {
    assertEquals(
        204,
        post(
            STREAMS + "orders",
            "{\"order\":1}",
            "Content-Type",
            "application/json",
            "Producer-Id",
            "shop",
            "Producer-Epoch",
            "0",
            "Producer-Seq",
            "1"));
    assertEquals(
        "[{\"order\":1}]",
        get(STREAMS + "orders?offset=" + savedHeader("order-0", "Stream-Next-Offset")).body());
    fs.append("/streams/rewritten", line(3));
    assertEquals(
        lines(3, 3),
        get(STREAMS + "rewritten?offset=" + savedHeader("rewritten", "Stream-Next-Offset")).body());
  }

  private void assertAccess(OnceFs fs) throws IOException {
    assertEquals(
        List.of("alice [dev]"),
        fs.tokens().stream().map(each -> each.user() + " " + each.groups()).toList());
    try (OnceFs alice = secure.connectAs("alice");
        OnceFs bob = secure.connectAs("bob")) {
      assertEquals(lines(101, 110), text(alice, "/web/read"));
      assertThrows(PermissionDenied.class, () -> text(bob, "/web/read"));
    }
  }

  private void assertEncryptedChunks(OnceFs fs) throws IOException {
    for (Map.Entry<String, String> tier : Map.of("/cold", "archive", "/coded", "3+2").entrySet()) {
      JsonNode file = run("stat", tier.getKey(), secureConfig()).json();
      assertEquals(tier.getValue(), file.path("tiers").asText());
      assertEquals("logs", file.path("keys").asText());
      assertEquals(file.get("length"), file.get("tierBytes"));
      assertWriterContinues(fs, tier.getKey(), 1_000);
    }
  }

  /** The chunks of the key's first version are encrypted again with the second. */
  private void assertKeyRetires(OnceFs fs) throws IOException {
    assertTrue(usesFirstKey());
    run("key", "retire", "logs", secureConfig());
    await().atMost(PATIENCE).pollInterval(Duration.ofSeconds(1)).until(() -> !usesFirstKey());
    assertEquals(lines(1, 1_001), text(fs, "/cold"));
  }

  private boolean usesFirstKey() throws IOException {
    return run("key", "ls", secureConfig())
        .json()
        .valueStream()
        .anyMatch(key -> key.get("version").asInt() == 1 && key.get("chunks").asLong() > 0);
  }

  private static void assertConsumerResumes(OnceFs fs) throws IOException {
    RecordConsumer consumer = fs.consumer("audit", "/web");
    assertEquals(lines(11, 20), poll(consumer));
    assertTrue(consumer.commit());
    fs.append("/web/read", line(111));
    assertEquals(lines(111, 111), poll(fs.consumer("audit", "/web")));
  }

  private static String poll(RecordConsumer consumer) throws IOException {
    return consumer.poll(PATIENCE).stream()
        .map(each -> each.text() + "\n")
        .collect(Collectors.joining());
  }

  private static void assertMirrorSwitchesBack(OnceFs source, OnceFs copy) throws Exception {
    assertTrue(source.mirrorPair(copy, "/copy", "/copy").wasSwitchedOver());
    assertEquals(lines(1, 20), text(copy, "/copy/log"));
    assertThrows(ReadOnly.class, () -> copy.create("/copy/new"));
    try (Mirror mirror = copy.mirrorFrom(source, "/copy", "/copy", MirrorOptions.DEFAULT)) {
      await()
          .atMost(PATIENCE)
          .until(() ->
              text(copy, "/copy/log").equals(lines(1, 30))
                  && copy.mirrors().get(0).state() == MirrorInfo.State.FOLLOWING);
      copy.mirrorPair(source, "/copy", "/copy").switchover(PATIENCE, progress -> {});
      mirror.awaitPromotion();
    }
    assertWriterContinues(copy, "/copy/log", 30);
    assertThrows(ReadOnly.class, () -> source.create("/copy/new"));
  }

  /** The check reads every object that a restore needs, whichever version wrote it. */
  private void assertArchiveGrows() {
    long applied = secure.master().log().log().appliedIndex();
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> Long.parseLong(find("up to entry (\\d+)", restore("--check").err())) >= applied);
  }

  private CommandResult restore(String mode) {
    return run(
        "metadata",
        "restore",
        mode,
        "--dir=" + secure.masterDirectory(),
        "--from=" + secure.archive());
  }

  private String secureConfig() {
    return "--config=" + secure.home().configuration();
  }

  private static CommandResult run(String... arguments) {
    return CommandResult.runWith(arguments, "--output=json").exits(0);
  }

  private HttpResponse<String> get(String url) throws Exception {
    return http.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
  }

  private int post(String url, String body, String... headers) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .headers(headers)
            .POST(BodyPublishers.ofString(body))
            .build();
    return http.send(request, BodyHandlers.discarding()).statusCode();
  }

  private String savedHeader(String response, String name) throws IOException {
    return find(
        "(?im)^" + name + ": (\\S+)",
        Files.readString(work.resolve("app/" + response + ".headers")));
  }

  private static String find(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertTrue(found.find(), pattern + " is not in " + text);
    return found.group(1);
  }
}
