package io.oncefs.ops.release;

import static io.oncefs.ops.testbed.Contents.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.FileCondition;
import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.Retention;
import io.oncefs.client.SnapshotInfo;
import io.oncefs.client.Transaction;
import io.oncefs.client.TransactionInfo;
import io.oncefs.common.FileId;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that all data written by earlier releases can be opened. {@code
 * ops/testing/compat/write-fixture} wrote each fixture, and describes its contents.
 */
@Tag("long")
@Tag("fixed")
class StoredDataIT {
  private static final String FORMAT_1 = "09ea0a7b";
  private static final String FORMAT_3 = "56713a07";
  private static final int EVENTS = 2_100;
  private static final long LINE = 101;
  private static final String MASTERS = "127.0.0.1:14640,127.0.0.1:14643,127.0.0.1:14646";
  private static final String FORMAT_3_MASTERS = "127.0.0.1:23640,127.0.0.1:23643,127.0.0.1:23646";
  private static final String FORMAT_3_BUCKET = "https://127.0.0.1:23662/bucket/";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @AutoClose private Installation installed;

  @BeforeEach
  void install() throws Exception {
    installed = Installation.withClassArchive();
  }

  @Test
  void aKilledClusterStarts() throws Exception {
    installed.unpackFixture(FORMAT_1);

    installed.shell("bootstrap-quorum --existing; add-chunkserver --existing").ok();

    try (OnceFs fs = OnceFs.connect(MASTERS)) {
      assertContents(fs);
      assertEquals(lines(1, 10), text(fs, "/after-backup"));
    }
  }

  @Test
  void aMetadataBackupIsRestored() throws Exception {
    installed.unpackFixture(FORMAT_1);

    installed
        .shell(
            """
            rm -r oncefs/local/master-*
            oncefs metadata restore --yes --from backup/snapshot-* --dir oncefs/local/master-14640
            add-chunkserver --existing
            """)
        .ok();

    try (OnceFs fs = OnceFs.connect(MASTERS)) {
      assertContents(fs);
      assertEquals(3, installed.inProcess("stat /after-backup").exit());
      // The restore has raised the level first, so the later file is salvaged.
      assertEquals(List.of(lines(1, 10)), lostAndFound(fs));
    }
  }

  private static List<String> lostAndFound(OnceFs fs) throws IOException {
    List<String> contents = new ArrayList<>();
    for (FileInfo each : fs.list("/lost+found")) {
      contents.add(text(fs, each.path()));
    }
    return contents;
  }

  @Test
  void everyFileOperationWorksOnTheData() throws Exception {
    installed.unpackFixture(FORMAT_1);
    installed.shell("bootstrap-quorum --existing; add-chunkserver --existing").ok();

    try (OnceFs fs = OnceFs.connect(MASTERS)) {
      // The snapshot and the quota come first, so that they meet rows that nothing has rewritten.
      fs.createSnapshot("/", "/snapshot");
      fs.setQuota("/data", 2, QuotaInfo.UNLIMITED);
      assertThrows(QuotaExceeded.class, () -> fs.create("/data/third"));
      fs.clearQuota("/data");

      editEvents(fs);
      joinNumbers(fs);
      setProperties(fs);

      assertEquals(lines(1, 2_000), text(fs, "/snapshot/data/numbers"));
      assertEquals(lines(1, 20_000), text(fs, "/snapshot/data/large"));
      // Below feature level 12 the clone has no writers, so it is finished. Its own clone is not.
      assertTrue(fs.clone("/snapshot/logs/events", "/finished").finished());
      fs.clone("/finished", "/restored");
      fs.deleteSnapshot("/snapshot");
      try (Transaction txn = fs.transaction("upgraded", 1)) {
        txn.append("/restored", line(EVENTS + 1));
        txn.commit();
      }
      assertEquals(lines(1, EVENTS + 1), text(fs, "/restored"));
    }
    installed.awaitCleanFsck();
  }

  private static void editEvents(OnceFs fs) throws IOException {
    fs.truncate("/logs/events", 1_500 * LINE);
    fs.trim("/logs/events", 1_000 * LINE);
    try (Appender writer = fs.appender("/logs/events").writer("ingest").open()) {
      assertEquals(EVENTS, writer.lastSequence());
      assertTrue(writer.append(EVENTS, line(EVENTS)).truncated());
      // This record is trimmed, but its chunk still has readable bytes.
      assertEquals(999 * LINE, writer.append(1_000, line(1_000)).offset());
      assertEquals(
          new AppendResult(1_199 * LINE, (int) LINE, 1_200, true, false),
          writer.append(1_200, line(1_200)));
      assertEquals(1_500 * LINE, writer.append(EVENTS + 1, line(1_501)).offset());
    }
    fs.finish("/logs/events", line(1_502));
    assertEquals(lines(1_001, 1_502), text(fs, "/logs/events"));
  }

  private static void joinNumbers(OnceFs fs) throws IOException {
    fs.undelete("/deleted");
    fs.clone("/data/numbers", "/copy");
    fs.concat("/deleted", List.of("/data/large", "/copy"));
    assertEquals(lines(1, 100) + lines(1, 20_000) + lines(1, 2_000), text(fs, "/deleted"));

    long id = fs.stat("/after-backup").id();
    fs.replace("/deleted", "/after-backup", FileCondition.ifIdAndLength(id, 10 * LINE));
    fs.delete("/after-backup", false, FileCondition.ifId(fs.stat("/after-backup").id()));
  }

  private static void setProperties(OnceFs fs) throws IOException {
    String path = "/data/numbers";
    fs.setAttribute(path, "first", line(1));
    fs.setModifiedTime(path, 1_000);
    fs.setReplication(path, 2, 0);
    FileInfo file = fs.stat(fs.stat(path).id());
    assertEquals(1_000, file.modifiedMillis());
    assertEquals(2, file.replication());
    assertArrayEquals(line(1), fs.attributes(path).get("first"));

    fs.setRetention("/data", Retention.ofAge(Duration.ofSeconds(1)));
    await().atMost(PATIENCE).until(() -> fs.stat(path).firstOffset() == 2_000 * LINE);
  }

  @Test
  void aBackupKeepsSharedChunks() throws Exception {
    installed.unpackFixture(FORMAT_1);
    installed.shell("bootstrap-quorum --existing; add-chunkserver --existing").ok();
    try (OnceFs fs = OnceFs.connect(MASTERS)) {
      fs.clone("/data/numbers", "/clone");
      fs.truncate("/clone", 1_000 * LINE);
      fs.finish("/data/numbers", line(2_001));
    }
    installed
        .shell(
            """
            oncefs metadata backup --dir oncefs/local/master-14640 --to shared
            stop
            rm -r oncefs/local/master-*
            oncefs metadata restore --yes --from shared/snapshot-* --dir oncefs/local/master-14640
            add-chunkserver --existing
            """)
        .ok();

    try (OnceFs fs = OnceFs.connect(MASTERS);
        ChunkInspector inspector =
            ChunkInspector.connect(List.of("127.0.0.1:14640"), Credentials.PLAINTEXT)) {
      FileId original = new FileId(fs.stat("/data/numbers").id());
      ChunkDescription unshared =
          inspector.chunkAt(original, 2_000 * LINE).orElseThrow().description();
      fs.delete("/data/numbers", false);
      fs.emptyTrash("/data/numbers");

      // Garbage collection has run once the chunk that only the original had is gone.
      ChunkRequest read = new ChunkRequest.Read(unshared.chunk(), 0, 1, 1, 0);
      for (ReplicaLocation replica : unshared.replicas()) {
        await().atMost(PATIENCE).until(() -> isGone(inspector.call(replica, read)));
      }
      assertEquals(lines(1, 1_000), text(fs, "/clone"));
    }
    installed.awaitCleanFsck();
  }

  /** Starts the cluster with a new CA, because the fixture contains no keys. */
  @Test
  void aKilledClusterOfFormat3Starts() throws Exception {
    installed.unpackFixture(FORMAT_3);
    installed
        .shell(
            """
            oncefs pki init pki --cluster local 127.0.0.1
            cd oncefs/local
            ln -s ../../pki/hosts/127.0.0.1 tls
            echo "oncefs.tls.dir = \\"$PWD/tls\\"" >>oncefs.conf
            echo "oncefs.chunkserver.dirs = [\\"$PWD/disk-2\\", \\"$PWD/disk-3\\"]" >>oncefs.conf
            bootstrap-quorum --existing
            add-chunkserver --existing
            """)
        .ok();

    try (OnceFs fs =
        OnceFs.builder(FORMAT_3_MASTERS).tls(installed.cluster().resolve("tls")).connect()) {
      assertAll(
          () -> assertEquals(lines(1, 10), text(fs, "/after-backup")),
          () -> assertChunksAreOnAllDisks(fs),
          () -> assertTokens(fs),
          () -> assertPermissions(fs),
          () -> assertProperties(fs),
          () -> assertSharedChunks(fs),
          () -> assertTransactions(fs),
          () -> assertFollowerResumes(fs),
          () -> assertSinkDirectory(fs),
          () -> assertObjects(fs),
          () -> assertContents(fs));
    }
  }

  private static void assertChunksAreOnAllDisks(OnceFs fs) throws IOException {
    Set<String> disks = new HashSet<>();
    for (String path : List.of("/data/numbers", "/data/large", "/logs/events")) {
      fs.locations(path, 0, fs.length(path)).forEach(chunk -> disks.addAll(chunk.servers()));
    }
    assertEquals(Set.of("127.0.0.1:23650", "127.0.0.1:23653", "127.0.0.1:23656"), disks);
  }

  private static void assertTokens(OnceFs fs) throws IOException {
    assertEquals(
        List.of("alice [dev] false", "operator [] true"),
        fs.tokens().stream()
            .map(each -> each.user() + " " + each.groups() + " " + each.admin())
            .sorted()
            .toList());
  }

  static void assertPermissions(OnceFs fs) throws IOException {
    assertEquals(new FilePermissions("alice", "dev", 0750), fs.permissions("/team"));
    assertEquals(new FilePermissions("alice", "dev", 0600), fs.permissions("/team/finished"));
  }

  static void assertProperties(OnceFs fs) throws IOException {
    FileInfo file = fs.stat("/team/finished");
    assertTrue(file.finished());
    assertEquals(Instant.parse("2020-01-01T00:00:00Z").toEpochMilli(), file.modifiedMillis());
    assertEquals("text", attribute(fs, file.path(), "format"));
    assertEquals(Retention.ofBytes(10L << 30), fs.retention(file.path()).orElseThrow().retention());

    QuotaInfo quota = fs.quota("/team").orElseThrow();
    assertEquals(
        List.of(2L, 3L, 510 * LINE, 1L << 30),
        List.of(quota.names(), quota.maxNames(), quota.bytes(), quota.maxBytes()));
    fs.create("/team/third");
    assertThrows(QuotaExceeded.class, () -> fs.create("/team/fourth"));
  }

  /** The snapshot and the truncated clone share the chunks of {@code /data/numbers}. */
  static void assertSharedChunks(OnceFs fs) throws IOException {
    assertEquals(List.of("/monday"), fs.snapshots().stream().map(SnapshotInfo::path).toList());
    assertEquals(lines(1, 2_000), text(fs, "/monday/shared"));
    assertThrows(ReadOnly.class, () -> fs.create("/monday/new"));
    fs.deleteSnapshot("/monday");
    fs.append("/team/shared", line(1_501));
    assertEquals(lines(1_001, 1_501), text(fs, "/team/shared"));
  }

  static void assertTransactions(OnceFs fs) throws IOException {
    try (Transaction again = fs.transaction("shop", 1)) {
      again.append("/shop/orders", line(1));
      assertTrue(again.commit().duplicate());
    }
    assertEquals(lines(1, 1), text(fs, "/shop/orders"));

    List<TransactionInfo> undecided = fs.transactions().list();
    assertEquals(
        List.of(TransactionInfo.State.PREPARED),
        undecided.stream().map(TransactionInfo::state).toList());
    assertEquals(LINE, fs.transactions().commit(undecided.get(0).id()).offset("/shop/audit"));
    assertEquals(lines(1, 2), text(fs, "/shop/orders"));
    assertEquals(lines(1, 2), text(fs, "/shop/audit"));
  }

  private void assertFollowerResumes(OnceFs fs) throws Exception {
    assertEquals(lines(1, 20), text(fs, "/logs/app"));
    installed.shell("oncefs append /logs/app --follow app/app.log --once --writer follower").ok();
    assertEquals(lines(1, 30), text(fs, "/logs/app"));
  }

  /** Checks everything from which the sink resumes. SinkTaskTest resumes from such a directory. */
  static void assertSinkDirectory(OnceFs fs) throws IOException {
    String directory = "/kafka/orders/0";
    assertEquals("orders", attribute(fs, directory, "kafka.connector"));
    assertEquals("0", attribute(fs, directory, "kafka.start-offset"));
    List<FileInfo> files = fs.list(directory);
    StringBuilder records = new StringBuilder();
    for (FileInfo each : files) {
      assertEquals("%020d.log".formatted(records.toString().lines().count()), each.name());
      records.append(text(fs, each.path()));
    }
    assertEquals(
        IntStream.range(0, 50).mapToObj("%d\n"::formatted).collect(joining()), records.toString());
    long last = files.get(files.size() - 1).id();
    try (Appender sink = fs.appender(last).writer("kafka-connect").open()) {
      assertEquals(50, sink.lastSequence());
    }
  }

  /** The objects and the upload belong to the user of unsigned requests. */
  private void assertObjects(OnceFs fs) throws Exception {
    installed.shell("oncefs access-key create anonymous >key; add-gateway").ok();

    String object = s3("object", "-i");
    assertTrue(object.endsWith("\r\n\r\n" + lines(1, 10)), object);
    for (String header :
        List.of("x-amz-meta-colour: blue", "content-type: text/plain", md5(lines(1, 10)))) {
      assertTrue(object.toLowerCase(Locale.ROOT).contains(header), object);
    }

    Files.write(installed.work().resolve("third"), line(3));
    s3("appended", "-T third -H x-amz-write-offset-bytes:" + 2 * LINE);
    assertEquals(lines(1, 3), text(fs, "/bucket/appended"));

    String upload = s3("?uploads=", "").replaceAll("(?s).*<UploadId>(.*)</UploadId>.*", "$1");
    String parts =
        "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>%s</ETag></Part>"
            + "</CompleteMultipartUpload>";
    s3(
        "unfinished?uploadId=" + upload,
        "-H Content-Type:text/xml -d '" + parts.formatted(md5(lines(1, 20))) + "'");
    assertEquals(lines(1, 20), text(fs, "/bucket/unfinished"));
  }

  private String s3(String target, String options) throws Exception {
    String request =
        """
        . ./key
        curl -sS --fail-with-body --noproxy '*' --cacert pki/admin/ca.crt \\
          --aws-sigv4 aws:amz:us-east-1:s3 -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \\
          -H x-amz-content-sha256:UNSIGNED-PAYLOAD %s '%s'
        """;
    return installed.shell(request.formatted(options, FORMAT_3_BUCKET + target)).ok();
  }

  private static String md5(String text) throws NoSuchAlgorithmException {
    return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(text.getBytes(UTF_8)));
  }

  private static String attribute(OnceFs fs, String path, String name) throws IOException {
    return new String(fs.attributes(path).get(name), UTF_8);
  }

  /** A server may keep a fence of a deleted replica, and then serves no bytes. */
  private static boolean isGone(ChunkReply reply) {
    return reply instanceof ChunkReply.ReadBytes read
        ? read.bytes().length() == 0
        : ((Refused) reply).code() == Refused.Code.NOT_HERE;
  }

  static byte[] line(int number) {
    return lines(number, number).getBytes(UTF_8);
  }

  /** No operator has raised the level, and the way back to the previous release is open. */
  static void assertAtFloor(OnceFs fs) throws IOException {
    assertEquals(FeatureLevel.FLOOR.number(), fs.featureLevel());
  }

  private void assertContents(OnceFs fs) throws IOException {
    assertAtFloor(fs);
    assertEquals(lines(1, 2_000), text(fs, "/data/numbers"));
    assertEquals(lines(1, 20_000), text(fs, "/data/large"));
    assertEquals(lines(1, EVENTS), text(fs, "/logs/events"));

    // Repeat one append from the first chunk, which is sealed, and one that only the journals held.
    for (int event : List.of(7, EVENTS)) {
      AppendResult again = append(fs, event);
      assertTrue(again.duplicate(), again.toString());
      assertEquals(lines(1, event - 1).length(), again.offset());
    }
    assertEquals(lines(1, EVENTS).length(), append(fs, EVENTS + 1).offset());

    fs.undelete("/deleted");
    assertEquals(lines(1, 100), text(fs, "/deleted"));
    assertEquals(lines(1, EVENTS + 1), text(fs, "/logs/events"));
    installed.awaitCleanFsck();
  }

  private static AppendResult append(OnceFs fs, int event) throws IOException {
    try (Appender writer = fs.appender("/logs/events").writer("ingest").open()) {
      return writer.append(event, line(event));
    }
  }

  static String lines(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj("%0100d\n"::formatted).collect(joining());
  }
}
