package io.oncefs.ops.gateway;

import static io.oncefs.ops.gateway.StreamClient.offsetOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.oncefs.client.Appender;
import io.oncefs.client.FileSettings;
import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorInfo;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.Retention;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.testbed.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CORSRule;

/**
 * Switches between two clusters with the commands of the runbook, and looks at both as users do.
 */
@Tag("long")
class SiteSwitchTest {
  @RegisterExtension static final TestCluster EAST = new TestCluster(2);
  @RegisterExtension static final TestCluster WEST = new TestCluster(2);

  private static final String TEXT = "Content-Type: text/plain";
  private static final int MIB = 1 << 20;

  /** The fields that the manual says differ between the sites. */
  private static final List<String> LOCAL_FIELDS =
      List.of("id", "chunks", "created", "epoch", "idleMs");

  private static Mirror mirror(TestCluster source, TestCluster target, String path)
      throws IOException {
    return target.admin.mirrorFrom(source.admin, path, path, MirrorOptions.DEFAULT);
  }

  private static void awaitCaughtUp(TestCluster target, String path) {
    Instant now = Instant.now();
    await()
        .atMost(Duration.ofMinutes(10))
        .until(() ->
            target.admin.mirrors().stream()
                .anyMatch(each ->
                    each.path().equals(path)
                        && each.state() == MirrorInfo.State.FOLLOWING
                        && each.currentAsOf().isAfter(now)));
  }

  private static CommandResult between(
      TestCluster source, TestCluster target, int exit, String command, String path) {
    return target.exits(
        exit, "mirror", command, "--from", source.masters(), path, path, "-o", "json");
  }

  private static String shown(TestCluster site, String command) throws IOException {
    CommandResult result = site.exits(0, (command + " -o json").split(" ", -1));
    JsonNode json = result.json();
    for (JsonNode each : json.isArray() ? json : List.of(json)) {
      if (each instanceof ObjectNode fields) {
        fields.remove(LOCAL_FIELDS);
        if (fields.path("type").asText().equals("dir")) {
          fields.remove("modified");
        }
      }
    }
    return json.toString();
  }

  @Test
  void afterAPromotionTheCommandsPrintTheSameOnBothSites() throws Exception {
    OnceFs east = EAST.admin;
    EAST.write("/same/app/cut", "some bytes to cut");
    east.truncate("/same/app/cut", 4);
    east.trim("/same/app/cut", 1);
    east.setAttribute("/same/app/cut", "kind", new byte[] {'k'});
    try (Appender writer = east.appender("/same/app/log").writer("shipper").open()) {
      writer.append(7, "record".getBytes(UTF_8));
    }
    east.setQuota("/same/app", 100, 1L << 30);
    east.setRetention("/same/app", new Retention(Duration.ofDays(7), 0));
    EAST.exits(0, "policy", "set", "/same/app", "--tier", "replicated");
    east.createSnapshot("/same/app", "/same/monday");
    Mirror mirror = mirror(EAST, WEST, "/same");
    try (mirror) {
      awaitCaughtUp(WEST, "/same");
      east.createSnapshot("/same/app", "/same/tuesday");
      east.setQuota("/same", 1_000, 1L << 32);
      awaitCaughtUp(WEST, "/same");
      assertEquals("[]", between(EAST, WEST, 0, "verify", "/same").json().toString());
      assertTrue(
          WEST.exits(0, "mirror", "promote", "--dry-run", "--writers-stopped", "/same")
              .err()
              .contains("it would have everything"));
      assertThrows(ReadOnly.class, () -> WEST.admin.deleteSnapshot("/same/monday"));
      WEST.exits(0, "mirror", "promote", "--writers-stopped", "/same");
    }

    List<String> commands =
        new ArrayList<>(
            List.of(
                "snapshot ls",
                "quota ls",
                "retention ls",
                "find /same",
                "snapshot diff /same/monday /same/app"));
    for (String each : List.of("/same", "/same/app", "/same/monday")) {
      for (String command : List.of("ls", "du", "stat", "retention show", "policy show")) {
        commands.add(command + " " + each);
      }
    }
    for (String each : List.of("/same/app/cut", "/same/app/log", "/same/tuesday/cut")) {
      for (String command : List.of("stat", "checksum", "attr ls")) {
        commands.add(command + " " + each);
      }
    }
    commands.addAll(List.of("quota show /same/app", "writer ls /same/app/log"));
    assertAll(
        commands.stream()
            .map(each -> () -> assertEquals(shown(EAST, each), shown(WEST, each), each)));

    WEST.write("/same/app/log", "more");
    WEST.admin.deleteSnapshot("/same/tuesday");
    assertEquals(
        List.of("/same/app/log length", "/same/tuesday missing"),
        StreamSupport.stream(between(EAST, WEST, 10, "verify", "/same").json().spliterator(), false)
            .map(each -> each.get("path").asText() + " " + each.get("difference").asText())
            .toList());
    EAST.write("/same/app/log", "mare");
    assertEquals(
        "the bytes differ at offset 7",
        between(EAST, WEST, 10, "verify", "/same").json().get(0).get("detail").asText());
    WEST.exits(2, "mirror", "verify", "--from", WEST.masters(), "/same", "/same");
    assertTrue(
        WEST.exits(2, "mirror", "run", "--from", EAST.masters(), "/same", "/same")
            .err()
            .contains("mirror reverse"));
    assertTrue(
        EAST.exits(0, "feed", "disable", "/same").err().contains("a mirror has used the feed"));
  }

  @Test
  void offsetsETagsAndRulesFollowASwitchoverAndTheProcessTurnsAround() throws Exception {
    ExecutorService background = Executors.newSingleThreadExecutor();
    AccessKey eastKey = new AccessKeys(EAST.admin).create("alice", List.of());
    AccessKey westKey = new AccessKeys(WEST.admin).create("alice", List.of());
    try (Gateway eastGateway = SdkClients.startGateway(EAST.masters(), TlsSettings.PLAINTEXT);
        Gateway westGateway = SdkClients.startGateway(WEST.masters(), TlsSettings.PLAINTEXT);
        S3Client eastS3 =
            SdkClients.at(S3Client.builder(), eastGateway, eastKey)
                .httpClient(UrlConnectionHttpClient.create())
                .build();
        S3Client westS3 =
            SdkClients.at(S3Client.builder(), westGateway, westKey)
                .httpClient(UrlConnectionHttpClient.create())
                .build()) {
      StreamClient east = new StreamClient(eastGateway).as(eastKey.id() + ":" + eastKey.secret());
      StreamClient west = new StreamClient(westGateway).as(westKey.id() + ":" + westKey.secret());
      eastS3.createBucket(it -> it.bucket("shop"));
      eastS3.putBucketCors(it ->
          it.bucket("shop")
              .corsConfiguration(cors ->
                  cors.corsRules(
                      List.of(
                          CORSRule.builder()
                              .allowedMethods("GET")
                              .allowedOrigins("https://example.com")
                              .build()))));
      String etag =
          eastS3
              .putObject(it -> it.bucket("shop").key("object"), RequestBody.fromString("content"))
              .eTag();
      String first = offsetOf(east.send("PUT", "/shop/orders", "one ", TEXT));
      Future<CommandResult> process =
          background.submit(
              () -> WEST.run("mirror", "run", "--from", EAST.masters(), "/shop", "/shop"));
      awaitCaughtUp(WEST, "/shop");
      String second = offsetOf(east.send("POST", "/shop/orders", "two ", TEXT));

      between(EAST, WEST, 0, "switchover", "/shop");
      between(EAST, WEST, 0, "switchover", "/shop");
      assertThrows(ReadOnly.class, () -> EAST.write("/shop/orders", "late"));
      String third = offsetOf(west.send("POST", "/shop/orders", "three ", TEXT));
      assertTrue(
          first.compareTo(second) < 0 && second.compareTo(third) < 0,
          List.of(first, second, third).toString());
      assertEquals("two three ", west.get("/shop/orders?offset=" + first).body());
      assertEquals(etag, westS3.headObject(it -> it.bucket("shop").key("object")).eTag());
      assertEquals(
          eastS3.getBucketCors(it -> it.bucket("shop")).corsRules(),
          westS3.getBucketCors(it -> it.bucket("shop")).corsRules());
      awaitCaughtUp(EAST, "/shop");
      assertEquals("three ", east.get("/shop/orders?offset=" + second).body());
      assertTrue(EAST.exits(0, "mirror", "status").out().contains(WEST.masters()));

      EAST.exits(0, "mirror", "promote", "--writers-stopped", "/shop");
      assertEquals(0, process.get(1, TimeUnit.MINUTES).exit());
      String lost = offsetOf(west.send("POST", "/shop/orders", "lost", TEXT));
      east.send("POST", "/shop/orders", "next", TEXT);
      assertEquals(410, east.get("/shop/orders?offset=" + lost).statusCode());
      assertEquals("next", east.get("/shop/orders?offset=" + third).body());
    } finally {
      background.shutdownNow();
    }
  }

  @Test
  void aReversalSendsOnlyTheDifference() throws Exception {
    reverse("/small", 2, 1);
  }

  @Test
  @Tag("full")
  void aReversalOfTwoGibSendsLessThan50Mib() throws Exception {
    reverse("/large", 16, 128);
  }

  /**
   * After the failover, both sites append to every file. The new source adds 10 MiB for each 2 GiB.
   */
  private static void reverse(String root, int files, int mibPerFile) throws Exception {
    Random random = new Random(1);
    byte[] record = new byte[MIB];
    for (int file = 0; file < files; file++) {
      EAST.admin.newFile(root + "/" + file).settings(new FileSettings(1, 1, 0)).create();
      try (Appender writer = EAST.admin.appender(root + "/" + file).writer("w").open()) {
        for (int i = 0; i < mibPerFile; i++) {
          random.nextBytes(record);
          writer.append(record);
        }
      }
    }
    Mirror mirror = mirror(EAST, WEST, root);
    try (mirror) {
      awaitCaughtUp(WEST, root);
      WEST.admin.promoteMirrorOfStoppedWriters(root);
    }
    byte[] difference = new byte[5 * 1_024 * mibPerFile];
    for (int file = 0; file < files; file++) {
      EAST.write(root + "/" + file, "lost " + file);
      random.nextBytes(difference);
      WEST.admin.append(root + "/" + file, difference);
    }

    JsonNode result = between(WEST, EAST, 0, "reverse", root).json();
    System.out.println("reversed " + files * mibPerFile + " MiB: " + result);
    assertEquals((long) files * difference.length, result.get("copiedBytes").asLong());
    assertEquals("lost 1", EAST.read(result.get("diverged").asText() + "/1"));
    between(WEST, EAST, 0, "verify", root);
  }
}
