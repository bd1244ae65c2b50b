package io.oncefs.ops.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.FileCondition;
import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.Retention;
import io.oncefs.client.Transaction;
import io.oncefs.common.FileId;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ReplicaLocation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Data that earlier releases wrote opens whole. {@code ops/compat/write-fixture} wrote each
 * fixture, and says what it contains.
 */
@Tag("long")
class StoredDataIT {
  private static final int EVENTS = 2_100;
  private static final long LINE = 101;
  private static final String MASTERS = "127.0.0.1:14640,127.0.0.1:14643,127.0.0.1:14646";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @AutoClose private Installation installed;

  static List<Path> fixtures() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("../compat/fixtures"))) {
      return files.sorted().toList();
    }
  }

  @BeforeEach
  void install() throws Exception {
    installed = new Installation();
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void aKilledClusterStarts(Path fixture) throws Exception {
    unpack(fixture);

    installed.shell("bootstrap-quorum --existing; add-chunkserver --existing").ok();

    assertContents();
    assertEquals(lines(1, 10), installed.shell("oncefs cat /after-backup").ok());
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void aMetadataBackupIsRestored(Path fixture) throws Exception {
    unpack(fixture);

    installed
        .shell(
            """
            rm -r oncefs/local/master-*
            oncefs metadata restore --yes --from backup/snapshot-* --dir oncefs/local/master-14640
            add-chunkserver --existing
            """)
        .ok();

    assertContents();
    assertEquals(3, installed.shell("oncefs stat /after-backup").exit());
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void everyFileOperationWorksOnTheData(Path fixture) throws Exception {
    unpack(fixture);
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
      fs.clone("/snapshot/logs/events", "/restored");
      fs.deleteSnapshot("/snapshot");
      try (Transaction txn = fs.transaction("upgraded", 1)) {
        txn.append("/restored", line(EVENTS + 1));
        txn.commit();
      }
      assertEquals(lines(1, EVENTS + 1), text(fs, "/restored"));
    }
    installed.shell("oncefs fsck /").ok();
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
          new AppendResult(1_199 * LINE, (int) LINE, 1_200, true),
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

  @ParameterizedTest
  @MethodSource("fixtures")
  void aBackupKeepsSharedChunks(Path fixture) throws Exception {
    unpack(fixture);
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
        ChunkInspector inspector = ChunkInspector.connect(List.of("127.0.0.1:14640"))) {
      FileId original = new FileId(fs.stat("/data/numbers").id());
      ChunkDescription unshared =
          inspector.chunkAt(original, 2_000 * LINE).orElseThrow().description();
      fs.delete("/data/numbers", false);
      fs.emptyTrash("/data/numbers");

      // Garbage collection has run once the chunk that only the original had is gone.
      ChunkRequest read = new ChunkRequest.Read(unshared.chunk(), 0, 1, 1, 0);
      for (ReplicaLocation replica : unshared.replicas()) {
        await().atMost(PATIENCE).until(() -> isGone(inspector.ask(replica, read)));
      }
      assertEquals(lines(1, 1_000), text(fs, "/clone"));
    }
    installed.shell("oncefs fsck /").ok();
  }

  /** A server may keep a fence of a deleted replica, and then serves no bytes. */
  private static boolean isGone(ChunkReply reply) {
    return reply instanceof ChunkReply.ReadBytes read
        ? read.bytes().length() == 0
        : ((Refused) reply).code() == Refused.Code.NOT_HERE;
  }

  private static String text(OnceFs fs, String path) throws IOException {
    try (InputStream in = fs.open(path)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static byte[] line(int number) {
    return lines(number, number).getBytes(UTF_8);
  }

  private void unpack(Path fixture) throws Exception {
    Files.copy(fixture, installed.work().resolve("fixture.tar.gz"));
    installed.shell("tar -xzf fixture.tar.gz").ok();
  }

  private void assertContents() throws Exception {
    assertEquals(lines(1, 2_000), installed.shell("oncefs cat /data/numbers").ok());
    assertEquals(lines(1, 20_000), installed.shell("oncefs cat /data/large").ok());
    assertEquals(lines(1, EVENTS), installed.shell("oncefs cat /logs/events").ok());

    // One from the first chunk, which is sealed, and one that only the journals held.
    for (int event : List.of(7, EVENTS)) {
      JsonNode again = append(event);
      assertTrue(again.get("duplicate").asBoolean(), again.toString());
      assertEquals(lines(1, event - 1).length(), again.get("offset").asLong());
    }
    assertEquals(lines(1, EVENTS).length(), append(EVENTS + 1).get("offset").asLong());

    String all =
        installed.shell("oncefs undelete /deleted >&2; oncefs cat /deleted /logs/events").ok();
    assertEquals(lines(1, 100) + lines(1, EVENTS + 1), all);
    installed.shell("oncefs fsck /").ok();
  }

  private JsonNode append(int event) throws Exception {
    String line =
        "echo %0100d | oncefs append /logs/events -l --writer ingest --sequence %d -o json";
    return new ObjectMapper().readTree(installed.shell(line.formatted(event, event)).ok());
  }

  private static String lines(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj("%0100d\n"::formatted).collect(joining());
  }
}
