package io.oncefs.ops.bucket;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.Corrupt;
import io.oncefs.client.OnceFs;
import io.oncefs.client.ReadChannel;
import io.oncefs.client.StoragePolicy;
import io.oncefs.client.StoragePolicyInfo;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.ops.testbed.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a log into a tier and back with the commands, on a cluster in this process. */
@Tag("long")
class TiersTest {
  private static final int RECORD_BYTES = 100_000;
  private static final int RECORDS = 30;

  @AutoClose private final FakeS3 store = new FakeS3();
  @TempDir private Path directory;
  private LocalCluster cluster;

  private CommandResult exits(int exit, String line) {
    CommandResult result =
        CommandResult.run((line + " --masters " + cluster.masters()).split(" ", -1));
    assertEquals(exit, result.exit(), line + ": " + result);
    return result;
  }

  private JsonNode tier() throws IOException {
    return exits(0, "tier ls -o json").json().get(0);
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(300)).until(condition);
  }

  private void untilHealthNames(String problem) {
    until(() ->
        CommandResult.run("cluster", "health", "--masters", cluster.masters())
            .out()
            .contains(problem));
  }

  private static byte[] record(int number) {
    byte[] bytes = new byte[RECORD_BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return bytes;
  }

  private static void assertRecords(OnceFs fs, String path, int count) throws IOException {
    try (InputStream in = fs.open(path)) {
      for (int i = 1; i <= count; i++) {
        assertArrayEquals(record(i), in.readNBytes(RECORD_BYTES), "record " + i);
      }
      assertEquals(-1, in.read());
    }
  }

  private static boolean isIn(String tier, OnceFs fs, String path) throws IOException {
    return fs.locations(path, 0, Long.MAX_VALUE).stream()
        .allMatch(each -> each.tier().equals(tier));
  }

  @Test
  void aLogGoesColdAndComesBack() throws Exception {
    Path credentials = directory.resolve("credentials");
    Map<String, String> settings =
        Map.of(
            "oncefs.chunkserver.tier-credentials",
            credentials.toString(),
            "oncefs.master.defaults.chunk-size",
            "1 MiB");
    try (LocalCluster started =
            TestCluster.start(new DeploymentHome(directory.resolve("home")), 1, 3, settings);
        OnceFs fs = OnceFs.connect(started.masters())) {
      cluster = started;
      defineTier(credentials);
      fs.create("/logs/app");
      try (Appender writer = fs.appender("/logs/app").writer("ingest").open()) {
        for (int i = 1; i <= RECORDS; i++) {
          writer.append(i, record(i));
          if (i == 11) {
            // A full chunk grows until the leader has answered. The first 12 records must span two.
            until(() -> exits(0, "chunk ls /logs/app").out().contains("SEALED"));
          }
        }
      }
      goColdAfterAnOutage(fs);
      reportDamage(fs);
      useColdFile(fs);
      comeBack(fs);
    }
  }

  @Test
  @Tag("full")
  void aTierWithARoleOutlastsThreeRenewalsAndIsDrained() throws Exception {
    try (FakeIssuer issuer = new FakeIssuer(System::currentTimeMillis, Duration.ofSeconds(6))) {
      store.isValidKey = issuer::isValid;
      Path token = Files.writeString(directory.resolve("token"), issuer.token);
      Path credentials =
          Files.writeString(
              directory.resolve("credentials"), issuer.section("archive", "web_identity", token));
      try (LocalCluster started =
              TestCluster.start(
                  new DeploymentHome(directory.resolve("home")),
                  1,
                  2,
                  Map.of("oncefs.chunkserver.tier-credentials", credentials.toString()));
          OnceFs fs = OnceFs.connect(started.masters())) {
        cluster = started;
        String defined =
            said(exits(0, "tier set archive S3://cold/once --endpoint " + store.endpoint()));
        assertTrue(defined.startsWith("defined the tier archive: bucket s3://cold/once/"), defined);
        assertEquals(
            "changed the tier archive: minimum size 1024 bytes (was 1048576 bytes)",
            said(exits(0, "tier set archive --min-size 1K")));
        assertTrue(
            said(exits(0, "tier set archive s3://cold/other --keep")).contains("new backup"));
        exits(0, "tier set archive s3://cold/once --keep");
        assertEquals(1024, tier().get("minSize").asLong());
        fs.mkdirs("/logs");
        exits(0, "policy set /logs --tier archive --after 0s");
        for (int round = 0; round < 4; round++) {
          // Whatever was issued before this round has expired when it begins.
          String newest = "temporary-" + (issuer.issued() - 1);
          until(() -> !issuer.isValid(newest));
          String path = "/logs/" + round;
          fs.create(path);
          fs.finish(path, record(1));
          until(() -> isIn("archive", fs, path));
          assertRecords(fs, path, 1);
        }
        drain(fs);
      }
    }
  }

  /** Returns a command's messages, without the notice that a slow call prints. */
  private static String said(CommandResult result) {
    return result
        .err()
        .lines()
        .filter(each -> !each.contains("waiting, and will continue automatically"))
        .filter(each -> !each.startsWith("  next: "))
        .collect(Collectors.joining("\n"));
  }

  private void drain(OnceFs fs) throws IOException {
    assertEquals(
        "/logs\tarchive\t0\tfalse",
        exits(0, "policy ls -o plain").out().replaceFirst("(?s)(false).*", "$1"));
    fs.delete("/logs/0", false);
    fs.createSnapshot("/logs", "/monday");
    fs.delete("/logs/1", false);
    fs.emptyTrash("/logs/1");
    assertEquals(
        List.of("policy /logs 2", "snapshot /monday 1", "trash null 1"),
        holders(exits(5, "tier drain archive -o json")));
    exits(5, "tier drain archive --to replicated");
    until(() -> tier().get("chunks").asLong() == 2 && tier().get("toDelete").asLong() == 0);
    assertEquals(
        List.of("snapshot /monday 1", "trash null 1"),
        holders(exits(5, "tier drain archive -o json")));
    fs.deleteSnapshot("/monday");
    fs.emptyTrash("/logs/0");
    until(() -> CommandResult.run("tier", "drain", "archive", "-m", cluster.masters()).exit() == 0);
    exits(0, "tier rm archive");
    assertRecords(fs, "/logs/3", 1);
    assertTrue(
        exits(2, "policy set /logs --code rs-6-3 --after 1y")
            .err()
            .contains("the code 6+3 needs 9 chunkservers"));
  }

  private static List<String> holders(CommandResult result) throws IOException {
    return result
        .json()
        .valueStream()
        .map(each ->
            each.get("holder").asText()
                + " "
                + each.get("path").asText()
                + " "
                + each.get("chunks"))
        .toList();
  }

  private void defineTier(Path credentials) throws IOException {
    String set = "tier set archive s3://cold/once --min-size 1K --endpoint " + store.endpoint();
    assertTrue(exits(2, set).err().contains(credentials + " does not exist"));
    Files.writeString(credentials, FakeS3.credentials("archive", "wrong"));
    assertTrue(exits(2, set).err().contains("the credentials are wrong"));
    Files.writeString(credentials, FakeS3.credentials("archive", FakeS3.KEY_ID));
    assertTrue(
        exits(2, set.replace("//cold", "//other")).err().contains("the bucket does not exist"));
    assertFalse(exits(2, set.replace("http://", "http://me:hunter2@")).err().contains("hunter2"));
    assertTrue(
        exits(2, "policy set / --tier archive --after 0s").err().contains("no tier named archive"));
    store.settings.put(
        "versioning",
        "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
    assertTrue(exits(0, set).err().contains("warning: the bucket has versioning"));
    store.settings.clear();
    assertEquals("the tier archive is unchanged", exits(0, set).err().strip());
  }

  private void goColdAfterAnOutage(OnceFs fs) throws IOException {
    store.mode = FakeS3.Mode.FULL;
    exits(0, "policy set /logs --tier archive --after 0s");
    assertEquals(
        new StoragePolicyInfo(new StoragePolicy("archive", Duration.ZERO), "/logs"),
        fs.storagePolicy("/logs/app").orElseThrow());
    untilHealthNames("tier archive (s3://cold/once/) fails: an upload got HTTP 507 StorageFull");
    assertTrue(tier().get("backlog").asLong() > 0);
    store.mode = FakeS3.Mode.WORKING;
    until(() -> isIn("archive", fs, "/logs/app") && tier().get("error").isNull());
    long bytes = (long) RECORDS * RECORD_BYTES;
    assertEquals(bytes, exits(0, "stat /logs/app -o json").json().get("tierBytes").asLong());
    assertEquals(bytes, exits(0, "du --tiers /logs -o json").json().get(0).get("bytes").asLong());
    assertEquals(
        "archive", exits(0, "chunk ls /logs/app -o json").json().get(0).get("tier").asText());
    assertEquals(tier().get("bytes"), exits(0, "df -o json").json().get(0).get("tierBytes"));
    try (InputStream page =
        URI.create("http://" + MasterPorts.http(cluster.masters()) + "/v1/tiers")
            .toURL()
            .openStream()) {
      assertEquals(tier().get("bytes"), new ObjectMapper().readTree(page).at("/tiers/0/bytes"));
    }
    String elsewhere = "tier set archive s3://cold/once --min-size 1K --endpoint ";
    try (FakeS3 empty = new FakeS3()) {
      assertTrue(exits(2, elsewhere + empty.endpoint()).err().contains("this endpoint lacks"));
    }
    exits(0, elsewhere + store.endpoint().replace("127.0.0.1", "localhost"));
    assertTrue(exits(2, "tier rm archive").err().contains("policy of /logs"));
  }

  private void reportDamage(OnceFs fs) throws IOException {
    byte[] object = store.objects.firstEntry().getValue();
    object[77] ^= 1;
    assertTrue(exits(10, "fsck /").out().contains("does not match its checksum"));
    untilHealthNames("1 damaged or missing object");
    // A server that has not dropped its replica yet still serves the right bytes.
    until(() -> {
      try {
        assertRecords(fs, "/logs/app", RECORDS);
        return false;
      } catch (Corrupt damaged) {
        return true;
      }
    });
    object[77] ^= 1;
    exits(0, "fsck /");
    until(() -> tier().get("damaged").asLong() == 0);
  }

  private void useColdFile(OnceFs fs) throws IOException {
    assertRecords(fs, "/logs/app", RECORDS);
    try (Appender writer = fs.appender("/logs/app").writer("ingest").open()) {
      assertEquals(
          new AppendResult(2L * RECORD_BYTES, RECORD_BYTES, 3, true, false),
          writer.append(3, record(3)));
      store.mode = FakeS3.Mode.BROKEN;
      assertEquals(
          (long) RECORDS * RECORD_BYTES, writer.append(RECORDS + 1, record(RECORDS + 1)).offset());
      store.mode = FakeS3.Mode.WORKING;
    }
    fs.createSnapshot("/logs", "/snapshot");
    fs.truncate("/logs/app", 12L * RECORD_BYTES);
    assertRecords(fs, "/snapshot/app", RECORDS + 1);
    fs.deleteSnapshot("/snapshot");
    // A slow chunkserver can cause an early seal, so the number of chunks varies.
    int chunks = fs.locations("/logs/app", 0, Long.MAX_VALUE).size();
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () -> assertEquals(chunks, store.objects.size(), store.objects.keySet().toString()));
    assertRecords(fs, "/logs/app", 12);
  }

  private void comeBack(OnceFs fs) throws IOException {
    String archived = store.objects.firstKey();
    String locked = store.objects.higherKey(archived);
    store.archived.add(archived);
    store.locked.add(locked);
    exits(0, "policy clear /logs");
    untilHealthNames(archived.substring(archived.lastIndexOf('/') + 1));
    untilHealthNames("the object is archived");
    untilHealthNames("cannot delete some of its unused objects");
    until(() -> tier().get("chunks").asLong() == 1);
    assertTrue(tier().get("error").isNull(), "the tier itself works");

    store.locked.clear();
    until(() -> store.objects.keySet().equals(store.archived));
    store.archived.clear();
    until(() -> store.objects.isEmpty() && tier().get("toDelete").asLong() == 0);
    assertTrue(isIn("replicated", fs, "/logs/app"));
    exits(0, "tier rm archive --abandon");
    assertRecords(fs, "/logs/app", 12);
  }

  @Test
  void aLogIsCompressedAndEncryptedUntilItsKeyIsDestroyed() throws Exception {
    Path keyFile = directory.resolve("keys");
    Path credentials =
        Files.writeString(
            directory.resolve("credentials"), FakeS3.credentials("archive", FakeS3.KEY_ID));
    Map<String, String> settings =
        Map.of(
            "oncefs.chunkserver.tier-credentials",
            credentials.toString(),
            "oncefs.chunkserver.key-file",
            keyFile.toString());
    String here = " -Doncefs.chunkserver.key-file=" + keyFile;
    String elsewhere = here + "-copy";
    byte[] log = "a private line\n".repeat(20_000).getBytes(StandardCharsets.UTF_8);
    try (LocalCluster started =
            TestCluster.start(new DeploymentHome(directory.resolve("home")), 1, 3, settings);
        OnceFs fs = OnceFs.connect(started.masters())) {
      cluster = started;
      exits(0, "tier set archive s3://cold/once --min-size 1K --endpoint " + store.endpoint());
      fs.append("/logs/app", log);
      fs.finish("/logs/app");
      String policy = "policy set /logs --tier archive --compress --key logs";
      assertTrue(exits(2, policy).err().contains("no key named logs"));
      assertTrue(exits(5, "key create logs" + elsewhere).err().contains("to every chunkserver"));
      exits(0, "key create logs" + here);
      assertTrue(
          exits(2, "key create other" + here + "-empty")
              .err()
              .contains("lacks version 1 of the key logs"));
      exits(0, "policy set /logs --tier archive --after 1d");
      exits(0, "snapshot create /logs /before");
      exits(0, policy + " --after 0s");
      CommandResult.run(
          ("snapshot restore --force /before -m " + cluster.masters()).split(" ", -1));
      assertEquals("logs", fs.storagePolicy("/logs").orElseThrow().policy().key());
      until(() -> isIn("archive", fs, "/logs/app"));
      JsonNode stat = exits(0, "stat /logs/app -o json").json();
      assertEquals("logs", stat.get("keys").asText());
      assertEquals(tier().get("bytes"), stat.get("tierStoredBytes"));
      assertEquals(log.length, tier().get("logicalBytes").asLong());
      assertTrue(tier().get("bytes").asLong() < log.length / 100);
      exits(5, "policy set /logs --tier archive --after 1d");

      assertTrue(exits(5, "key rotate logs" + elsewhere).err().contains("is unavailable"));
      exits(0, "key rotate logs" + here);
      until(() ->
          CommandResult.run(
                      ("key retire logs --erase -m " + cluster.masters() + here).split(" ", -1))
                  .exit()
              == 0);
      assertArrayEquals(log, fs.open("/logs/app").readAllBytes());

      Files.move(keyFile, directory.resolve("away"));
      untilHealthNames("version 2 of the key logs is unavailable");
      Files.move(directory.resolve("away"), keyFile);
      exits(0, "cp /logs/app /copy");
      fs.mkdir("/open");
      fs.setStoragePolicy("/open", new StoragePolicy("archive", Duration.ZERO));
      assertTrue(
          exits(5, "cp --replication 2 /logs/app /open/app").err().contains("without encryption"));
      fs.append("/logs/moved", new byte[1]);
      assertFalse(exits(0, "mv /logs/moved /logs/renamed").err().contains("encrypted"));
      assertTrue(
          exits(0, "mv /logs/renamed /moved")
              .err()
              .contains("/moved is no longer encrypted with the key logs"));
      String named = exits(2, "key destroy logs" + here).err();
      for (String each : List.of("/logs/app", "/before/app", "/copy")) {
        assertTrue(named.contains("encrypts " + each), named);
      }
      ReadChannel opened = fs.channel("/logs/app");
      assertEquals(1, opened.read(ByteBuffer.allocate(1), 0));
      exits(0, "key destroy logs --yes" + here);
      untilHealthNames("KEY_DESTROYED");
      String refusal = assertThrows(Corrupt.class, () -> fs.open("/copy").read()).getMessage();
      assertTrue(refusal.contains("the key logs was destroyed"), refusal);
      // This reader knows the chunk's location, and a chunkserver keeps a data key for some
      // seconds.
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() ->
              assertThrows(Corrupt.class, () -> opened.read(ByteBuffer.allocate(1), 200_000)));
      assertFalse(Files.readString(keyFile).contains("="));
    }
  }
}
