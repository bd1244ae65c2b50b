package io.oncefs.ops.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FileInfo;
import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.Retention;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.testbed.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Uses a locked tree through every entrance. */
@Tag("long")
class LockedTreeTest {
  @RegisterExtension
  static final TestCluster CLUSTER =
      new TestCluster(1, 2, Map.of("oncefs.master.lock-grace", "8s"));

  private static final String TEXT = "Content-Type: text/plain";

  @TempDir Path directory;
  private final OnceFs fs = CLUSTER.fs();
  private String root;

  private static CommandResult exits(int exit, String line) {
    return CLUSTER.exits(exit, line.split(" ", -1));
  }

  /** Locks a new tree, and returns its log. */
  private String lock(String path) throws IOException {
    root = path;
    CLUSTER.write(root + "/log", "one\n");
    assertEquals(
        root + ": minimum age 1 year",
        exits(0, "lock set " + root + " --min-age 1y").err().lines().findFirst().orElseThrow());
    return root + "/log";
  }

  private static List<String> consume() {
    return exits(0, "consume job /jobs --no-follow --json")
        .out()
        .lines()
        .map(each -> each.replaceFirst(".*\"value\":\"(\\w+)\".*", "$1"))
        .sorted()
        .toList();
  }

  private void assertNamesLock(String message) {
    assertTrue(message.contains("because " + root + " is locked (minimum age 1 year)"), message);
  }

  @Test
  void javaAndTheCommandsNameTheLock() throws Exception {
    String log = lock("/java");
    for (Executable each :
        List.<Executable>of(
            () -> fs.delete(log, false),
            () -> fs.truncate(log, 0),
            () -> fs.trim(log, 1),
            () -> fs.rename(log, "/out"),
            () -> fs.newFile(log).overwrite(true).put(new ByteArrayInputStream(new byte[1])),
            () ->
                fs.newFile(log).overwrite(true).put(new ByteArrayInputStream(new byte[1 << 20])))) {
      ReadOnly refused = assertThrows(ReadOnly.class, each);
      assertNamesLock(refused.getMessage());
      assertTrue(refused.isRefusedByLock());
      assertFalse(refused.isRefusedByMirror());
    }
    fs.createSnapshot(root, "/java-snapshot");
    CLUSTER.write(log, "two\n");
    for (String each :
        List.of(
            "rm /java/log",
            "rm -r --yes /java",
            "mv /java /out",
            "truncate /java/log 0",
            "setrep 1 /java/log",
            "cp -f /java-snapshot/log /java/log")) {
      assertNamesLock(exits(4, each).err());
    }
    try (FileSystem nio =
        FileSystems.newFileSystem(URI.create("oncefs://" + CLUSTER.masters()), Map.of())) {
      Path path = nio.getPath(log);
      for (Executable each :
          List.<Executable>of(
              () -> Files.delete(path),
              () -> Files.writeString(path, "x"),
              () -> Files.move(path, nio.getPath("/out")))) {
        assertNamesLock(assertThrows(AccessDeniedException.class, each).getMessage());
      }
      Files.writeString(path, "three\n", StandardOpenOption.APPEND);
    }
    assertEquals("one\ntwo\nthree\n", CLUSTER.read(log));
    assertEquals(List.of(log), fs.list(root).stream().map(FileInfo::path).toList());
  }

  @Test
  void oneAgeSetsALockAndItsRetention() throws IOException {
    String log = lock("/both");
    exits(0, "lock set /both --min-age 1y --then-delete");
    assertEquals(
        new Retention(Duration.ofDays(365), 0, true), fs.retention(log).orElseThrow().retention());
    assertNamesLock(exits(4, "rm " + log).err());
  }

  private static void uploadInParts(S3Client s3, String content) {
    String id = s3.createMultipartUpload(it -> it.bucket("bucket").key("parts")).uploadId();
    String etag =
        s3.uploadPart(
                it -> it.bucket("bucket").key("parts").uploadId(id).partNumber(1),
                RequestBody.fromString(content))
            .eTag();
    s3.completeMultipartUpload(it ->
        it.bucket("bucket")
            .key("parts")
            .uploadId(id)
            .multipartUpload(
                all -> all.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
  }

  @Test
  void weakeningALockSaysWhatWillExpireAndHowToUndoIt() throws Exception {
    String log = lock("/weak");
    fs.finish(log);
    assertFalse(exits(0, "retention set /weak --max-age 1ms").err().contains("permanently"));

    assertTrue(exits(2, "lock lift /weak").err().contains("--yes"));
    for (String each : List.of("lock lift /weak --yes", "lock set /weak --min-age 1ms --yes")) {
      String said = exits(0, each).err();
      assertTrue(said.contains("permanently remove about 4 bytes of 1 file after"), said);
      assertTrue(said.contains("to undo this: oncefs lock set /weak --min-age 1y"), said);
      exits(0, "lock set /weak --min-age 1y");
    }
    exits(0, "lock hold /weak");
    String released = exits(0, "lock release /weak --yes").err();
    assertTrue(released.contains("lock hold /weak") && !released.contains("remove"), released);
    exits(0, "lock lift /weak --yes");
    await().during(Duration.ofSeconds(3)).until(() -> CLUSTER.read(log).equals("one\n"));
    await().atMost(Duration.ofMinutes(1)).until(() -> fs.stat(log).firstOffset() == 4);
  }

  @Test
  void aRetentionSaysWhatItRemovesAtOnce() throws Exception {
    for (String each : List.of("/short/a", "/short/b", "/short/kept/c")) {
      CLUSTER.write(each, "one\n");
      fs.finish(each);
    }
    exits(0, "retention set /short/kept --forever");
    assertEquals(
        "/short: maximum age 6 minutes",
        exits(0, "retention set /short --max-age 6m").err().strip());
    assertTrue(exits(2, "retention set /short --max-age 1ms").err().contains("--yes"));
    assertEquals(Duration.ofMinutes(6), fs.retention("/short").orElseThrow().retention().maxAge());
    String said = exits(0, "retention set /short --max-age 1ms --yes").err();
    assertTrue(said.contains("permanently removes about 8 bytes of 2 files now"), said);
  }

  @Test
  void aReplicationBeyondTheChunkserversCanBeUndone() throws Exception {
    String log = lock("/raised");
    exits(0, "setrep 7 " + log);
    assertNamesLock(exits(4, "setrep 1 " + log).err());
    exits(0, "setrep 2 " + log);
    assertTrue(exits(4, "rm " + log).err().contains("a retention must empty it first"));
  }

  @Test
  void healthReportsAFullQuotaWithoutALock() throws Exception {
    fs.create("/pods/one");
    fs.setQuota("/pods", 1, QuotaInfo.UNLIMITED);
    String health = CLUSTER.run("cluster", "health").out();
    assertTrue(health.contains("the quota of /pods is full with 1 of 1 names"), health);
    fs.delete("/pods/one", false);
    assertFalse(CLUSTER.run("cluster", "health").out().contains("/pods"));
  }

  @Test
  void theGatewayAnswers403AndKeepsAnExpiredStream() throws Exception {
    String log = lock("/bucket");
    AccessKey key = new AccessKeys(fs).create("alice", List.of());
    try (Gateway gateway = SdkClients.startGateway(CLUSTER.masters(), TlsSettings.PLAINTEXT);
        S3Client s3 =
            SdkClients.at(S3Client.builder(), gateway, key)
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .build()) {
      // An SDK repeats a request whose reply was lost.
      for (int attempt = 0; attempt < 2; attempt++) {
        s3.putObject(
            it -> it.bucket("bucket").key("new"), RequestBody.fromBytes(new byte[1 << 20]));
        s3.putObject(it -> it.bucket("bucket").key("small"), RequestBody.fromString("a"));
        uploadInParts(s3, "a");
        s3.copyObject(it ->
            it.sourceBucket("bucket")
                .sourceKey("new")
                .destinationBucket("bucket")
                .destinationKey("copy"));
      }
      s3.putObject(
          it -> it.bucket("bucket").key("log").writeOffsetBytes(4L),
          RequestBody.fromString("two\n"));
      for (Executable each :
          List.<Executable>of(
              () -> s3.deleteObject(it -> it.bucket("bucket").key("new")),
              () -> uploadInParts(s3, "b"),
              () ->
                  s3.putObject(it -> it.bucket("bucket").key("small"), RequestBody.fromString("b")),
              () ->
                  s3.putObject(
                      it -> it.bucket("bucket").key("small").tagging("a=b"),
                      RequestBody.fromString("a")),
              () ->
                  s3.putObject(
                      it -> it.bucket("bucket").key("log").ifMatch("*"), RequestBody.empty()),
              () ->
                  s3.copyObject(it ->
                      it.sourceBucket("bucket")
                          .sourceKey("new")
                          .destinationBucket("bucket")
                          .destinationKey("log")
                          .ifMatch("*")))) {
        S3Exception refused = assertThrows(S3Exception.class, each);
        assertEquals(403, refused.statusCode());
        assertNamesLock(refused.getMessage());
      }
      assertNamesLock(
          s3.deleteObjects(it ->
                  it.bucket("bucket")
                      .delete(all -> all.objects(ObjectIdentifier.builder().key("log").build())))
              .errors()
              .get(0)
              .message());
      assertEquals("one\ntwo\n", CLUSTER.read(log));

      StreamClient http = new StreamClient(gateway).as(key.id() + ":" + key.secret());
      assertEquals(201, http.status("PUT", "/bucket/stream", "kept", TEXT, "Stream-TTL: 0"));
      fs.setModifiedTime("/bucket/stream", 1);
      assertEquals("kept", http.get("/bucket/stream").body());
      HttpResponse<String> refused = http.send("DELETE", "/bucket/stream", "");
      assertEquals(403, refused.statusCode());
      assertNamesLock(refused.body());
      fs.locks().lift(root);
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> http.get("/bucket/stream").statusCode() == 404);
    }
  }

  @Test
  void theShipperUploadsAndConsumersKeepWorking() throws Exception {
    String log = lock("/jobs");
    Path local = Files.writeString(directory.resolve("app.log"), "two\n");
    String ship = "append /jobs/shipped --once --follow " + local;
    exits(0, ship);
    Files.move(local, directory.resolve("app.log.1"));
    Files.writeString(local, "three\n");
    exits(0, ship);
    assertEquals("two\nthree\n", CLUSTER.read("/jobs/shipped"));
    assertEquals(List.of("one", "three", "two"), consume());
    fs.finish(log, "last\n".getBytes(UTF_8));
    assertEquals(List.of("last"), consume());
    exits(0, "rm /jobs/.consumers/job");

    Files.write(directory.resolve("large"), new byte[1 << 20]);
    exits(0, "put -r " + directory + " /jobs/tree");
    exits(0, "cp -r /jobs/tree /jobs/copy");
    assertEquals(
        List.of("app.log", "app.log.1", "large"),
        fs.list("/jobs/copy").stream().map(FileInfo::name).toList());
  }

  @Test
  void fixingNeedsAConfirmationAndIsShown() throws Exception {
    String log = lock("/fixed");
    assertTrue(exits(2, "lock fix /fixed").err().contains("cannot be undone"));
    assertEquals(Duration.ZERO, fs.locks().protecting(log).get(0).fixedAge());
    exits(0, "lock fix /fixed --yes");
    exits(4, "lock lift /fixed");
    exits(4, "lock set /fixed --min-age 364d");
    for (String each : List.of("0s", "30", "101y")) {
      exits(2, "lock set /fixed --min-age " + each);
    }
    exits(0, "lock hold /fixed");
    assertTrue(exits(0, "lock release /").err().contains("the lock of /fixed still applies"));
    assertEquals(
        "/fixed (minimum age 1 year, fixed, on hold)",
        exits(0, "stat -o json " + log).json().get("locks").asText());
    assertTrue(
        exits(0, "lock ls -o plain").out().contains("31536000000\t31536000000\ttrue\t/fixed\n"));
  }

  @Test
  void healthExplainsAFullTree() throws Exception {
    String log = lock("/full");
    fs.seal(fs.stat(log).id());
    assertFalse(CLUSTER.run("cluster", "health").out().contains("LOCKED_QUOTA_FULL"));
    fs.setQuota(root, 10, 100);
    assertThrows(QuotaExceeded.class, () -> fs.append(log, new byte[200]));
    String health = CLUSTER.run("cluster", "health").out();
    assertTrue(
        health.contains("LOCKED_QUOTA_FULL")
            && health.contains("4 of 100 bytes, and the lock of /full"),
        health);
  }

  @Test
  void aVerificationReportsALockThatTheCopyLacks() throws Exception {
    lock("/source");
    Mirror mirror = fs.mirrorFrom(fs, root, "/copy", MirrorOptions.DEFAULT);
    String verify = "mirror verify --from " + CLUSTER.masters() + " /source /copy";
    try (mirror) {
      await()
          .atMost(Duration.ofMinutes(5))
          .ignoreExceptions()
          .until(() -> fs.length("/copy/log") == 4 && !fs.locks().protecting("/copy").isEmpty());
      exits(0, verify);
      exits(0, "mirror promote --force /copy");
    }
    fs.locks().lift("/copy");
    CommandResult differing = CLUSTER.run(verify.split(" ", -1));
    assertTrue(
        differing
            .out()
            .contains("lock: minimum age 1 year on the source, and no lock on the target"),
        differing::toString);
  }
}
