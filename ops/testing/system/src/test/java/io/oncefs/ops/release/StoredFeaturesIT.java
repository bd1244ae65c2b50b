package io.oncefs.ops.release;

import static io.oncefs.ops.release.StoredDataIT.line;
import static io.oncefs.ops.release.StoredDataIT.lines;
import static io.oncefs.ops.testbed.Contents.text;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.ChunkLocation;
import io.oncefs.client.FileEvent;
import io.oncefs.client.Mirror;
import io.oncefs.client.MirrorInfo;
import io.oncefs.client.MirrorOptions;
import io.oncefs.client.OnceFs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Opens the cluster that version 0.2.0 wrote, with cold and coded chunks, a feed, a mirror and a
 * stream. {@code ops/testing/compat/write-fixture} describes its contents.
 */
@Tag("long")
@Tag("fixed")
class StoredFeaturesIT {
  private static final String MASTERS = "127.0.0.1:24640,127.0.0.1:24643,127.0.0.1:24646";
  private static final String S3 = "http://127.0.0.1:24662/";
  private static final String STREAM = "http://127.0.0.1:24663/streams/orders";
  private static final String CURL = "curl -sS --fail-with-body --noproxy '*' ";
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @AutoClose private Installation installed;

  /** The tier's object store is the cluster's own gateway, which accepts any keys. */
  @BeforeEach
  void unpack() throws Exception {
    installed = Installation.withClassArchive();
    installed.unpackFixture("85726de1");
    installed
        .shell(
            "printf '[archive]\\n"
                + "aws_access_key_id=a\\n"
                + "aws_secret_access_key=a' >oncefs/local/tier-credentials")
        .ok();
  }

  @Test
  void aKilledClusterOfFormat8Starts() throws Exception {
    installed
        .shell("bootstrap-quorum --existing; add-chunkserver --existing; add-gateway --port 24662")
        .ok();
    try (OnceFs fs = OnceFs.connect(MASTERS)) {
      StoredDataIT.assertAtFloor(fs);
      assertIn("archive", fs, "/cold");
      assertIn("3+2", fs, "/coded");
      assertStream();
      assertFeed(fs);
      String segments = CURL + S3 + "logs?prefix=events/.segments/";
      assertTrue(installed.shell(segments).ok().contains("<Key>events/.segments/0"));
      assertAll(
          () -> assertEquals(lines(1, 2_100), text(fs, "/logs/events")),
          () -> assertEquals(lines(1, 20_000), text(fs, "/data/large")),
          () -> assertEquals(lines(1, 10), text(fs, "/after-backup")),
          () -> StoredDataIT.assertPermissions(fs),
          () -> StoredDataIT.assertProperties(fs),
          () -> StoredDataIT.assertTransactions(fs),
          () -> StoredDataIT.assertSinkDirectory(fs),
          this::assertStream,
          () -> assertMirrorContinues(fs));
    }
    installed.awaitCleanFsck();
  }

  /** The backup is from before the chunks were coded, and has the tail of the file open. */
  @Test
  void aBackupOfFormat8FindsItsStripesAndWaitsForItsTier() throws Exception {
    installed
        .shell(
            """
            rm -r oncefs/local/master-*
            oncefs metadata restore --yes --from backup/snapshot-* --dir oncefs/local/master-24640
            add-chunkserver --existing
            """)
        .ok();
    try (OnceFs fs = OnceFs.connect(MASTERS)) {
      await()
          .atMost(PATIENCE)
          .until(() -> installed.inProcess("cluster health").out().contains("TIER_UNDEFINED"));
      StoredDataIT.assertAtFloor(fs);
      assertEquals(2, installed.inProcess("metadata confirm").exit());
      // The backup does not know the files that held the objects, so the tier is given up.
      installed.shell(": >oncefs/local/tier-credentials").ok();
      installed.inProcess("metadata report --wait 3m").ok();
      installed.inProcess("metadata confirm --yes --discard-lost").ok();
      assertEquals(lines(1, 2_000), text(fs, "/coded"));
    }
  }

  private static void assertIn(String tier, OnceFs fs, String path) throws IOException {
    assertEquals(
        Set.of(tier),
        fs.locations(path, 0, Long.MAX_VALUE).stream()
            .map(ChunkLocation::tier)
            .collect(Collectors.toSet()));
    assertEquals(lines(1, 2_000), text(fs, path));
    try (Appender writer = fs.appender(path).writer("ingest").open()) {
      assertEquals(
          new AppendResult(lines(1, 6).length(), line(7).length, 7, true, false),
          writer.append(7, line(7)));
    }
  }

  private String savedHeader(String file, String name) throws IOException {
    return header(Files.readString(installed.work().resolve("app").resolve(file)), name);
  }

  private static String header(String headers, String name) {
    return headers
        .lines()
        .filter(each -> each.regionMatches(true, 0, name + ":", 0, name.length() + 1))
        .findFirst()
        .orElseThrow()
        .substring(name.length() + 1)
        .strip();
  }

  /** An offset, a producer's sequence and an ETag of that version mean what they meant. */
  private void assertStream() throws Exception {
    String retry =
        "-H Content-Type:application/json -H Producer-Id:shop -H Producer-Epoch:0 -H Producer-Seq:1"
            + " -d '{\"order\":1}' -w '%{http_code}' ";
    assertEquals("204", installed.shell(CURL + retry + STREAM).ok());
    String offset = savedHeader("order-0.headers", "Stream-Next-Offset");
    assertEquals("[{\"order\":1}]", installed.shell(CURL + STREAM + "?offset=" + offset).ok());
    assertEquals(
        savedHeader("appended.headers", "ETag"),
        header(installed.shell(CURL + "-I " + S3 + "bucket/appended").ok(), "ETag"));
  }

  private void assertFeed(OnceFs fs) throws IOException {
    String cursor = Files.readString(installed.work().resolve("app/source.cursor")).strip();
    FileEvent first = fs.watch("/source", cursor).poll(PATIENCE).get(0);
    assertEquals("/source/later", first.path());
  }

  private static void assertMirrorContinues(OnceFs fs) throws Exception {
    try (Mirror mirror = fs.mirrorFrom(fs, "/source", "/copy", MirrorOptions.DEFAULT)) {
      await()
          .atMost(PATIENCE)
          .until(() -> text(fs, "/copy/log").equals(lines(1, 20)) && fs.exists("/copy/later"));
      await()
          .atMost(PATIENCE)
          .until(() -> fs.mirrors().get(0).state() == MirrorInfo.State.FOLLOWING);
      fs.promoteMirror("/copy", false);
      mirror.awaitPromotion();
    }
    try (Appender writer = fs.appender("/copy/log").writer("ingest").open()) {
      assertEquals(20, writer.lastSequence());
    }
    // The retention has been applied once it has trimmed a file that is newer than the snapshot.
    fs.newFile("/copy/expiring").put(new ByteArrayInputStream(line(1)));
    await().atMost(PATIENCE).until(() -> fs.stat("/copy/expiring").firstOffset() > 0);
    assertEquals(lines(1, 30), text(fs, "/copy/monday/old"));
  }
}
