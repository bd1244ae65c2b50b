package io.oncefs.ops.gateway;

import static io.oncefs.ops.gateway.SdkClients.errorOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.ops.s3.AccessKeys;
import io.oncefs.ops.security.SecureCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Segments together with the other features of a secure cluster. */
@Tag("long")
class SegmentsTest {
  private static final Path KEY_FILE = Path.of("target", "segment-keys").toAbsolutePath();

  @RegisterExtension
  static final SecureCluster CLUSTER =
      new SecureCluster(1, 5, Map.of("oncefs.chunkserver.key-file", KEY_FILE.toString()));

  private static final String BUCKET = "logs";

  private static OnceFs fs;
  private static S3Client s3;

  @BeforeAll
  static void start() throws Exception {
    fs = CLUSTER.admin;
    AccessKey key = new AccessKeys(fs).create("alice", List.of("dev"));
    s3 = SdkClients.secure(CLUSTER, SdkClients.startGateway(CLUSTER), key);
    CLUSTER.give("/logs", "alice", SecureCluster.mode("755"));
  }

  /** Appends each text as a chunk of its own, and returns the keys of the file's segments. */
  private static List<String> write(String key, String... chunks) throws IOException {
    for (String each : chunks) {
      fs.append("/logs/" + key, each.getBytes(UTF_8));
      fs.seal(fs.stat("/logs/" + key).id());
    }
    return list(key + "/.segments/");
  }

  private static List<String> list(String prefix) {
    return s3.listObjectsV2Paginator(it -> it.bucket(BUCKET).prefix(prefix)).contents().stream()
        .map(S3Object::key)
        .toList();
  }

  private static String get(String key) {
    return s3.getObjectAsBytes(it -> it.bucket(BUCKET).key(key)).asUtf8String();
  }

  private static List<String> contents(String file) {
    return list(file + "/.segments/").stream().map(SegmentsTest::get).toList();
  }

  private static void put(String key, String text) {
    s3.putObject(it -> it.bucket(BUCKET).key(key), RequestBody.fromString(text));
  }

  private static String copy(String from, String to) {
    return s3.copyObject(it ->
            it.sourceBucket(BUCKET).sourceKey(from).destinationBucket(BUCKET).destinationKey(to))
        .copyObjectResult()
        .eTag();
  }

  private static void copyAsPart(String from, String range, String to) {
    String id = s3.createMultipartUpload(it -> it.bucket(BUCKET).key(to)).uploadId();
    String etag =
        s3.uploadPartCopy(it ->
                it.sourceBucket(BUCKET)
                    .sourceKey(from)
                    .copySourceRange(range)
                    .destinationBucket(BUCKET)
                    .destinationKey(to)
                    .uploadId(id)
                    .partNumber(1))
            .copyPartResult()
            .eTag();
    CompletedPart part = CompletedPart.builder().partNumber(1).eTag(etag).build();
    s3.completeMultipartUpload(
        it -> it.bucket(BUCKET).key(to).uploadId(id).multipartUpload(all -> all.parts(part)));
  }

  private static String etagOf(String key) {
    return s3.headObject(it -> it.bucket(BUCKET).key(key)).eTag();
  }

  private static int statusOf(Executable request) {
    return assertThrows(S3Exception.class, request).statusCode();
  }

  @Test
  void aSealedSegmentKeepsTheTimeOfItsLastAppend() throws IOException {
    String key = write("timed", "one").get(0);
    long appended = fs.stat("/logs/timed").modifiedMillis();
    fs.setModifiedTime("/logs/timed", appended + 60_000);

    assertEquals(
        appended / 1_000,
        s3.headObject(it -> it.bucket(BUCKET).key(key)).lastModified().getEpochSecond());
    assertEquals(
        appended / 1_000,
        s3.listObjectsV2(it -> it.bucket(BUCKET).prefix(key))
            .contents()
            .get(0)
            .lastModified()
            .getEpochSecond());
  }

  @Test
  void aSegmentOfATableThatEndsWithinARowIsRefused() throws IOException {
    List<String> keys = write("rows.csv", "1,2\n", "3,4", "4\n5,6");
    assertEquals("1,2\n", get(keys.get(0)));
    assertEquals(400, statusOf(() -> get(keys.get(1))));
    String text = write("rows.log", "1,2\n3,4", "4\n").get(0);
    assertEquals(400, statusOf(() -> get(text)));
    String longLine = write("long.log", "x".repeat(64 << 10), "\n").get(0);
    assertEquals(400, statusOf(() -> get(longLine)));
    String line = "a\0,\0b\0\n\0";
    List<String> wide = write("wide.log", line, line + "c\0", "\n\0");
    assertEquals(line, get(wide.get(0)));
    assertEquals(400, statusOf(() -> get(wide.get(1))));
    assertEquals("\0\nx", get(write("binary", "\0\nx", "y").get(0)));
    assertEquals("5,6", get(write("unended.csv", "5,6").get(0)));
  }

  @Test
  void onlyTheirOwnPrefixListsSegments() throws IOException {
    String file = "hidden/a b.1.jsonl.gz";
    List<String> keys = write(file, "one");
    long id = fs.stat("/logs/" + file).id();
    String prefix = file + "/.segments/";
    assertEquals(
        List.of(prefix + "0000000000000000000-0000000000000000003-" + id + "-0-sealed.jsonl.gz"),
        keys);
    assertEquals(
        keys.get(0),
        s3.listObjects(it -> it.bucket(BUCKET).prefix(prefix)).contents().get(0).key());
    assertEquals(
        keys.get(0),
        s3.listObjectVersions(it -> it.bucket(BUCKET).prefix(prefix)).versions().get(0).key());
    assertEquals(List.of(file), list("hidden/"));
    assertEquals(List.of(), list(file + "/"));
    assertEquals(List.of(), list("missing/.segments/"));
    assertEquals(
        "InvalidArgument",
        errorOf(() -> s3.listObjectsV2(it -> it.bucket(BUCKET).prefix(prefix).delimiter("-"))));
    String key = keys.get(0);
    for (String other :
        List.of(
            prefix,
            prefix + "x",
            key + ".crc",
            key + "/",
            key.replace("003-", "000-"),
            key.replace("0000000000000000003", "9".repeat(19)))) {
      assertEquals("NoSuchKey", errorOf(() -> get(other)), other);
    }
  }

  @Test
  void aRealDirectoryMayHaveTheName() throws IOException {
    String name = write("named", "one").get(0).substring("named/".length());
    for (String directory : List.of("", "real/")) {
      put(directory + name, "ordinary");
      assertEquals("ordinary", get(directory + name));
      if (directory.isEmpty()) {
        // It would hide the bucket's logs.
        assertEquals("InvalidRequest", errorOf(() -> list(".segments/")));
      } else {
        assertEquals(List.of(directory + name), list(directory + ".segments/"));
        assertEquals(List.of("ordinary"), contents(directory + name));
      }
      s3.deleteObject(it -> it.bucket(BUCKET).key(directory + name));
      assertEquals("NoSuchKey", errorOf(() -> get(directory + name)));
      assertEquals(List.of(), list(directory + name));
    }
  }

  @Test
  void everyChangeIsRefused() throws IOException {
    String key = write("fixed", "one").get(0);
    fs.chown("/logs/fixed", "alice", "");
    for (Executable change :
        List.<Executable>of(
            () -> put(key, "x"),
            () -> put("fixed/.segments/", ""),
            () ->
                s3.putObject(
                    it -> it.bucket(BUCKET).key(key).writeOffsetBytes(3L),
                    RequestBody.fromString("x")),
            () -> s3.deleteObject(it -> it.bucket(BUCKET).key(key)),
            () -> s3.deleteObject(it -> it.bucket(BUCKET).key(key).ifMatch(etagOf(key))),
            () -> s3.deleteObjectTagging(it -> it.bucket(BUCKET).key(key)),
            () -> s3.createMultipartUpload(it -> it.bucket(BUCKET).key(key)),
            () -> copy("fixed", key),
            () -> copy(key, "fixed"),
            () -> copyAsPart(key, null, "fixed"))) {
      assertEquals("InvalidRequest", errorOf(change));
    }
    ObjectIdentifier object = ObjectIdentifier.builder().key(key).build();
    assertEquals(
        "InvalidRequest",
        s3.deleteObjects(it -> it.bucket(BUCKET).delete(all -> all.objects(object)))
            .errors()
            .get(0)
            .code());
    assertEquals("one", get(key));
  }

  @Test
  void aCopyHasOnlyTheSegmentAndIsAsPrivateAsItsFile() throws IOException {
    String large = "0123456789".repeat(40_000);
    List<String> keys = write("source", "one", "two", large);
    fs.setPermissions("/logs/source", new FilePermissions("alice", "", SecureCluster.mode("600")));
    assertEquals(copy(keys.get(1), "copies/small"), etagOf("copies/small"));
    assertEquals(copy(keys.get(2), "copies/large"), etagOf("copies/large"));
    copyAsPart(keys.get(1), "bytes=1-2", "copies/part");
    assertEquals(
        List.of(large, "wo", "two"), list("copies/").stream().map(SegmentsTest::get).toList());
    for (FileInfo each : fs.list("/logs/copies")) {
      assertEquals(SecureCluster.mode("600"), fs.permissions(each.path()).mode());
    }
    fs.setQuota("/logs/copies", 100, 500_000);
    assertEquals("QuotaExceeded", errorOf(() -> copy(keys.get(2), "copies/more")));
  }

  @Test
  void conditionsAndRangesApplyToTheSegment() throws IOException {
    write("ranges", "one");
    String ofFile = etagOf("ranges");
    String key = write("ranges", "four", "five").get(1);
    assertEquals(4, s3.headObject(it -> it.bucket(BUCKET).key(key)).contentLength());
    assertEquals(
        "ur",
        s3.getObjectAsBytes(
                it -> it.bucket(BUCKET).key(key).range("bytes=2-99").ifMatch(etagOf(key)))
            .asUtf8String());
    assertEquals(
        304,
        statusOf(
            () -> s3.getObjectAsBytes(it -> it.bucket(BUCKET).key(key).ifNoneMatch(etagOf(key)))));
    assertEquals(
        412,
        statusOf(() ->
            s3.getObjectAsBytes(
                it -> it.bucket(BUCKET).key(key).range("bytes=0-1").ifMatch(ofFile))));
    assertEquals(
        416,
        statusOf(() -> s3.getObjectAsBytes(it -> it.bucket(BUCKET).key(key).range("bytes=4-"))));
  }

  @Test
  void errorsSayWhatWasTrimmedOrDeleted() throws IOException {
    List<String> keys = write("trimmed", "one", "two");
    fs.trim("/logs/trimmed", 3);
    for (Executable read :
        List.<Executable>of(() -> get("trimmed"), () -> copyAsPart("trimmed", null, "other"))) {
      S3Exception error = assertThrows(S3Exception.class, read);
      assertEquals("InvalidObjectState", error.awsErrorDetails().errorCode());
      assertTrue(error.getMessage().contains("trimmed/.segments/"), error.getMessage());
    }
    assertEquals(410, statusOf(() -> etagOf(keys.get(0))));
    assertEquals(410, statusOf(() -> copy(keys.get(0), "other")));
    fs.delete("/logs/trimmed", false);
    assertEquals("NoSuchKey", errorOf(() -> get(keys.get(1))));
    assertEquals(
        410,
        statusOf(() ->
            s3.listObjectsV2(
                it -> it.bucket(BUCKET).prefix("trimmed/.segments/").startAfter(keys.get(0)))));
  }

  @Test
  void segmentsNeedThePermissionToReadTheirFile() throws IOException {
    String key = write("modes/log", "one").get(0);
    Random random = new Random(1);
    for (int round = 0; round < 24; round++) {
      int role = round % 3;
      int mode = random.nextInt(512);
      boolean reachable = random.nextInt(4) > 0;
      fs.setPermissions(
          "/logs/modes/log",
          new FilePermissions(role == 0 ? "alice" : "bob", role == 1 ? "dev" : "ops", mode));
      fs.chmod("/logs/modes", SecureCluster.mode(reachable ? "711" : "700"));
      for (Executable read :
          List.<Executable>of(
              () -> list("modes/log/.segments/"),
              () -> get(key),
              () -> etagOf(key),
              () -> copy(key, "permitted"))) {
        if (reachable && ((mode >> (6 - 3 * role)) & 4) != 0) {
          assertDoesNotThrow(read, "round " + round);
        } else {
          assertEquals(403, statusOf(read), "round " + round);
        }
      }
    }
  }

  @Test
  void aSnapshotKeepsItsSegmentsAndDoesNotPassTheirNamesOn() throws IOException {
    write("live/log", "one", "two");
    fs.createSnapshot("/logs/live", "/logs/snapshot");
    fs.truncate("/logs/live/log", 3);
    write("live/log", "new");
    assertEquals(List.of("one", "two"), contents("snapshot/log"));
    String key = list("snapshot/log/.segments/").get(1);
    fs.deleteSnapshot("/logs/snapshot");
    fs.createSnapshot("/logs/live", "/logs/snapshot");
    assertEquals(List.of("one", "new"), contents("snapshot/log"));
    assertEquals("SegmentGone", errorOf(() -> get(key)));
  }

  @Test
  void aNameIsValidInAMirrorUnlessAFailoverLostItsBytes() throws IOException {
    String kept = write("east/log", "one").get(0).replace("east", "west");
    Mirror mirror = fs.mirrorFrom(fs, "/logs/east", "/logs/west", MirrorOptions.DEFAULT);
    try (mirror) {
      await().atMost(Duration.ofMinutes(5)).ignoreExceptions().until(() -> get(kept).equals("one"));
    }
    String lost = write("east/log", "two").get(1).replace("east", "west");
    fs.promoteMirror("/logs/west", true);
    write("west/log", "new");
    assertEquals(List.of("one", "new"), contents("west/log"));
    assertEquals("one", get(kept));
    assertEquals("SegmentGone", errorOf(() -> get(lost)));
  }

  @Test
  void codedAndEncryptedSegmentsKeepTheirNames() throws IOException {
    List<String> texts = List.of("a\n".repeat(1 << 20), "b\n".repeat(1 << 20));
    List<String> keys = write("coded/log", texts.toArray(String[]::new));
    CLUSTER.give("/logs/clear", "alice", SecureCluster.mode("755"));
    Files.deleteIfExists(KEY_FILE);
    String options =
        " --config "
            + CLUSTER.home.configuration()
            + " -Doncefs.chunkserver.key-file="
            + KEY_FILE
            + " -Doncefs.tls.dir="
            + CLUSTER.adminDirectory();
    for (String each :
        List.of(
            "key create logs",
            "policy set /logs/coded --code 3+2 --after 0s --key logs",
            "policy set /logs/clear --code 3+2 --after 0s")) {
      CLUSTER.exits(0, (each + options).split(" ", -1));
    }
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            fs.locations("/logs/coded/log", 0, Long.MAX_VALUE).stream()
                .allMatch(each -> each.tier().equals("3+2") && each.key().equals("logs")));
    assertEquals(keys, list("coded/log/.segments/"));
    assertEquals(texts, contents("coded/log"));
    assertEquals("InvalidRequest", errorOf(() -> copy(keys.get(0), "clear/log")));
    assertEquals("InvalidRequest", errorOf(() -> copyAsPart(keys.get(0), null, "clear/log")));
  }

  @Test
  void tensOfThousandsOfChunksAreListedInPages() throws IOException {
    write("many", "a", "b", "c", "d", "e");
    for (int i = 0; i < 12; i++) {
      fs.clone("/logs/many", "/logs/half");
      fs.concat("/logs/many", List.of("/logs/half"));
    }
    List<String> keys = list("many/.segments/");
    assertEquals(20_480, keys.size());
    for (int i = 0; i < keys.size(); i++) {
      assertTrue(
          keys.get(i).contains(String.format(Locale.ROOT, "/%019d-%019d-", i, i + 1)), keys.get(i));
    }
    assertEquals("c", get(keys.get(20_002)));
    assertEquals(keys.subList(15_000, 15_010), list("many/.segments/000000000000001500"));
    FileInfo file = fs.stat("/logs/many");
    assertEquals(fs.locations(file.path(), 7, 1_500), fs.locationPage(file, 7, 1_500));
    assertThrows(InvalidArgument.class, () -> fs.locationPage(file, 0, -1));
  }
}
