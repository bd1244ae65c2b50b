package io.oncefs.ops.release;

import static io.oncefs.ops.release.StoredDataIT.line;
import static io.oncefs.ops.release.StoredDataIT.lines;
import static io.oncefs.ops.testbed.Contents.text;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.StoreKind;
import io.oncefs.chunk.store.StoreUnusable;
import io.oncefs.client.Appender;
import io.oncefs.client.ConsumerInfo;
import io.oncefs.client.ConsumerOptions;
import io.oncefs.client.DeletedInfo;
import io.oncefs.client.FileInfo;
import io.oncefs.client.InputRecord;
import io.oncefs.client.OnceFs;
import io.oncefs.client.RecordConsumer;
import io.oncefs.client.Retention;
import io.oncefs.client.Trimmed;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.ServerSettings;
import io.oncefs.ops.daemon.RunningChunkserver;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.testbed.Fsck;
import io.oncefs.ops.testbed.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the cluster that version 0.5.0 wrote, with its skipped losses, emptied files and two kinds
 * of store. {@code ops/testing/compat/skips-and-stores.sh} describes the contents.
 *
 * <p>The directories whose names end with "tables" were written before a clean restart, and those
 * with "log" after it. Every chunk has one replica on RocksDB and one on SQLite.
 */
@Tag("long")
@Tag("fixed")
class StoredSkipsIT {
  private static final String SQLITE_ADDRESS = "127.0.0.1:14268";
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final long LINE = line(1).length;
  private static final ConsumerOptions RESUME = ConsumerOptions.DEFAULT.requireCursor(true);
  private static final Map<String, String> SETTINGS =
      Map.of("oncefs.master.trash", "36500 days", "oncefs.master.lock-grace", "36500 days");
  private static final Deque<AutoCloseable> OPENED = new ArrayDeque<>();
  private static final Queue<String> FAULTS = new ConcurrentLinkedQueue<>();

  @TempDir private static Path work;
  private static LocalCluster cluster;
  private static OnceFs fs;

  @BeforeAll
  static void start() throws Exception {
    String fixture = "../compat/fixtures/7f2af8dd.tar.gz";
    assertEquals(
        0, new ProcessBuilder("tar", "-xzf", fixture, "-C", work.toString()).start().waitFor());
    DeploymentHome home = new DeploymentHome(work.resolve("oncefs/local"));
    OPENED.push(startSqliteChunkserver(home));
    cluster = TestCluster.start(home, 1, 1, SETTINGS);
    OPENED.push(cluster);
    fs = cluster.connect();
    OPENED.push(fs);
    StoredDataIT.assertAtFloor(fs);
  }

  /** The jar of the store was compiled against version 0.5.0. */
  private static RunningChunkserver startSqliteChunkserver(DeploymentHome home) throws IOException {
    StoreKind kind = new StoreKind("sqlite", work.resolve("app/sqlite-store.jar").toString());
    ServerSettings settings =
        new ServerSettings(ClusterFile.read(home.configuration()), kind.settings());
    return RunningChunkserver.start(
        List.of(settings.chunkserver(SQLITE_ADDRESS, sqliteDirectory())),
        settings.keys(),
        "",
        new AdminGuard("", _ -> false),
        (what, cause) -> FAULTS.add(what + ": " + cause),
        FAULTS::add);
  }

  @AfterAll
  static void stop() throws Exception {
    List<String> faults = List.copyOf(FAULTS);
    while (!OPENED.isEmpty()) {
      OPENED.pop().close();
    }
    assertEquals(List.of(), faults, "the faults of the chunkserver on SQLite");
  }

  @Test
  void bothKindsOfStoreKeepTheirRecordsAndTakeNewOnes() throws IOException {
    String path = "/logs/events";
    assertEquals(lines(1, 1_100), text(fs, path));
    try (Appender appender = fs.appender(path).writer("ingest").open()) {
      for (int each : List.of(1, 1_000, 1_100)) {
        assertTrue(appender.append(each, line(each)).duplicate());
      }
      assertFalse(appender.append(1_101, line(1_101)).duplicate());
    }
    fs.finish(path);
    assertEquals(lines(1, 1_101), text(fs, path));

    // It reads both replicas of each chunk.
    Fsck.awaitClean("/logs", "--masters=" + cluster.masters());
  }

  @Test
  void eachDirectoryRefusesTheOtherKindOfStore() {
    assertThrows(StoreUnusable.class, () -> StoreKind.ROCKSDB.check(sqliteDirectory()));
    Path rocksdb = work.resolve("oncefs/local/chunkserver-14265");
    assertThrows(StoreUnusable.class, () -> new StoreKind("sqlite", "").check(rocksdb));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/web-tables", "/web-log"})
  void theConsumerResumesAfterItsSkippedTruncations(String input) throws IOException {
    String moved = input + "/moved.log";
    String cut = input + "/cut.log";
    assertEquals(lines(1, 10) + lines(101, 110), text(fs, moved));
    assertEquals(lines(1, 10) + lines(106, 110), text(fs, cut));
    ConsumerInfo stored = consumerOf(input);
    assertEquals(2, stored.skips());
    assertEquals(10 * LINE, stored.lagBytes());
    String reach = "commit note reach %d:0".formatted(20 * LINE);
    assertEquals(List.of(reach), notes(stored, "reach"));
    assertEquals(1, notes(stored, "cut").size());

    assertEquals(
        Map.of(moved, lines(106, 110), cut, lines(106, 110)),
        consume(input, RESUME.maxPollRecords(1)));

    // Each of the ten commits notes the reach, except the one that gets to line 20 again.
    assertEquals(Collections.nCopies(1 + 9, reach), notes(stored, "reach"));
    assertEquals(2, consumerOf(input).skips());
    assertEquals(0, consumerOf(input).lagBytes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/pods-tables", "/pods-log"})
  void anEmptiedFileIsAWitnessUntilAYoungerOneExpires(String tree) throws IOException {
    assertEquals(List.of(tree + "/first", tree + "/first/app.log"), trashOf(tree));
    assertEmptied(tree + "/second/app.log");
    assertThrows(Trimmed.class, () -> consume(tree, RESUME));
    assertEquals(Map.of(), consume(tree, RESUME.skipLost(true)));
    assertEquals(10 * LINE, consumerOf(tree).skippedBytes());

    fs.append(tree + "/third/app.log", line(1));
    await().atMost(PATIENCE).until(() -> !fs.exists(tree + "/second"));
    assertTrue(trashOf(tree).contains(tree + "/second/app.log"));
    assertTrue(fs.exists(tree + "/third/app.log"));

    fs.clearRetention(tree);
    fs.undelete(tree + "/first");
    fs.undelete(tree + "/first/app.log");
    assertEmptied(tree + "/first/app.log");
  }

  @Test
  void emptiedFilesKeepTheirWritersUntilTheyAreDeleted() throws IOException {
    assertEmptied("/kept/finished.log");
    assertEmptied("/kept/open.log");
    assertEquals(0, fs.stat("/kept/finished.log").chunks());
    try (Appender appender = fs.appender("/kept/open.log").writer("ingest").open()) {
      assertEquals(10, appender.lastSequence());
    }

    fs.setRetention("/kept", new Retention(Duration.ofSeconds(1), 0, true));
    await().atMost(PATIENCE).until(() -> !fs.exists("/kept/finished.log"));
    assertEquals(List.of("/kept/finished.log"), trashOf("/kept"));
  }

  @Test
  void aLiftedLockStillPausesTheRetention() throws IOException {
    // A round of the retention visits the trees by age, so it reaches this one last.
    fs.append("/younger", line(1));
    fs.setRetention("/younger", Retention.ofAge(Duration.ofSeconds(1)));
    await().atMost(PATIENCE).until(() -> fs.stat("/younger").firstOffset() > 0);

    assertEquals(lines(1, 10), text(fs, "/unlocked/log"));
  }

  private static Path sqliteDirectory() {
    return work.resolve("oncefs/sqlite/chunkserver-14268");
  }

  private static void assertEmptied(String path) throws IOException {
    FileInfo file = fs.stat(path);
    assertEquals(10 * LINE, file.length(), path);
    assertEquals(file.length(), file.firstOffset(), path);
  }

  private static List<String> trashOf(String tree) throws IOException {
    List<DeletedInfo> entries = new ArrayList<>();
    fs.forEachDeleted(tree, entries::add);
    return entries.stream().map(DeletedInfo::path).sorted().toList();
  }

  private static ConsumerInfo consumerOf(String input) throws IOException {
    return fs.consumers().list(input, RESUME).getFirst();
  }

  /** Returns the notes of one kind from all commits of a cursor. */
  private static List<String> notes(ConsumerInfo consumer, String kind) throws IOException {
    return text(fs, consumer.cursor())
        .lines()
        .filter(each -> each.startsWith("commit note " + kind + " "))
        .toList();
  }

  /** Reads and commits the rest of an input, and returns the lines of each file. */
  private static Map<String, String> consume(String input, ConsumerOptions options)
      throws IOException {
    RecordConsumer consumer = fs.consumer("audit", input, options);
    Map<String, String> read = new HashMap<>();
    List<InputRecord> records;
    do {
      records = consumer.poll(Duration.ZERO);
      records.forEach(each -> read.merge(each.path(), each.text() + "\n", String::concat));
      assertTrue(consumer.commit());
    } while (!records.isEmpty());
    return read;
  }
}
