package io.oncefs.master.ratis.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.Id128;
import io.oncefs.master.log.CommandApplier;
import io.oncefs.master.ratis.TestNode;
import io.oncefs.master.ratis.TestQuorum;
import io.oncefs.master.ratis.storage.LogRange;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.storage.StorageRefused;
import io.oncefs.master.ratis.storage.UnsyncedLog;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.master.tables.rocksdb.RocksTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the recovery from one surviving master's log, and backups. */
@Timeout(60)
class UnsafeRecoveryTest {
  private static final int COMMANDS = 50;

  @TempDir private Path directory;

  @Test
  void replaysAllCommandsOfABatchedEntry() throws Exception {
    List<String> commands;
    try (TestQuorum quorum = TestQuorum.start(1, directory, UnaryOperator.identity())) {
      TestNode node = quorum.leader();
      List<CompletableFuture<String>> answers =
          IntStream.range(0, COMMANDS).mapToObj(each -> node.submit("c" + each)).toList();
      for (CompletableFuture<String> each : answers) {
        each.get(20, TimeUnit.SECONDS);
      }
      assertTrue(node.position().index() < COMMANDS, "none shared an entry");
      commands = node.commands();
    }
    Path source = directory.resolve("m0");
    DurableFiles.deleteTree(source.resolve("tables"));
    MasterStorage survivor = UnsafeRecovery.openCopy(source);
    try (TableStore tables = RocksTables.open(survivor.tables(), RocksMemory.small())) {
      new UnsafeRecovery(survivor, tables, TestNode.applier(tables, () -> {})).replay();
      assertEquals(commands, TestNode.commands(tables));
    }
  }

  @Test
  void dropsATornEntry() throws Exception {
    try (TestQuorum quorum = TestQuorum.start(1, directory, UnaryOperator.identity())) {
      quorum.submit("c");
    }
    MasterStorage survivor = UnsafeRecovery.openCopy(directory.resolve("m0"));
    Path current = survivor.raftGroup().resolve("current");
    UnsyncedLog log = UnsyncedLog.appendTo(current, 2 * UnsyncedLog.PAGE);
    Files.write(LogRange.open(current).orElseThrow(), log.withoutLastPage().bytes());
    try (TableStore tables = RocksTables.open(survivor.tables(), RocksMemory.small())) {
      new UnsafeRecovery(survivor, tables, TestNode.applier(tables, () -> {})).replay();
      assertEquals(List.of("c"), TestNode.commands(tables));
    }
  }

  @Test
  void aBackupReplacesAnEarlierOneUnlessThatIsOfAnotherCluster() throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    try (TestQuorum quorum = TestQuorum.start(1, directory, UnaryOperator.identity())) {
      quorum.submit("c");
      TestNode node = quorum.leader();
      node.log().triggerSnapshot().get(20, TimeUnit.SECONDS);
      Path copy = backUp(node.directory(), backups);
      Files.delete(copy.resolve("CURRENT"));
      assertEquals(copy, backUp(node.directory(), backups));
      assertTrue(Files.exists(copy.resolve("CURRENT")));
      assertEquals(List.of(copy), children(backups, "*"));

      Files.writeString(copy.resolve("cluster"), "another");
      IOException refused =
          assertThrows(IOException.class, () -> backUp(node.directory(), backups));
      assertTrue(String.valueOf(refused.getMessage()).contains("--to"));
    }
  }

  @Test
  void aCorruptSnapshotFailsTheBackupAndKeepsTheEarlierOne() throws IOException {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    MasterStorage master = withASnapshotAt(5);
    Path copy = backUp(master.directory(), backups);
    Path snapshot = master.raftGroup().resolve("sm").resolve(copy.getFileName());
    Path table = children(snapshot, "*.sst").get(0);
    byte[] good = Files.readAllBytes(table);
    byte[] bad = good.clone();
    bad[bad.length / 3] ^= 1;
    Files.write(table, bad);

    IOException refused =
        assertThrows(IOException.class, () -> backUp(master.directory(), backups));
    assertTrue(String.valueOf(refused.getMessage()).contains("another master"), refused::toString);
    assertArrayEquals(good, Files.readAllBytes(copy.resolve(table.getFileName())));
    assertEquals(List.of(copy), children(backups, "*"));
  }

  @Test
  void refusesALogWithAMissingSegment() throws IOException {
    MasterStorage survivor = withASnapshotAt(5);
    Path current = survivor.raftGroup().resolve("current");
    UnsyncedLog.of(current.resolve("log_6-6"), 1, 6, 1);
    UnsyncedLog.of(current.resolve("log_inprogress_8"), 1, 8, 1);
    try (TableStore tables = RocksTables.open(survivor.tables(), RocksMemory.small())) {
      UnsafeRecovery recovery =
          new UnsafeRecovery(survivor, tables, TestNode.applier(tables, () -> {}));
      StorageRefused refused = assertThrows(StorageRefused.class, recovery::replay);
      assertEquals(StorageRefused.Reason.LOG_DAMAGED, refused.reason());
      assertEquals(6, tables.applied().index());
    }
  }

  /** Creates a master directory that holds only a snapshot. */
  private MasterStorage withASnapshotAt(long index) throws IOException {
    Path master = directory.resolve("master");
    try (TableStore tables = RocksTables.open(directory.resolve("tables"), RocksMemory.small())) {
      AppliedPosition position = new AppliedPosition(1, index);
      CommandApplier applier = TestNode.applier(tables, () -> {});
      // Random bytes do not compress, so they fill most of the table file.
      byte[] command = new byte[1 << 16];
      new Random(1).nextBytes(command);
      tables.apply(position, () -> applier.apply(position, command));
      Id128 id = new Id128(1, 2);
      UnsafeRecovery.formatFirstMaster(
          master, TestQuorum.CLUSTER, "127.0.0.1:9641", id, id, tables);
    }
    return UnsafeRecovery.openCopy(master);
  }

  private static Path backUp(Path master, Path into) throws IOException {
    return Backup.make(master, into, below -> RocksTables.open(below, RocksMemory.small()))
        .directory();
  }

  private static List<Path> children(Path parent, String glob) throws IOException {
    try (var found = Files.newDirectoryStream(parent, glob)) {
      return StreamSupport.stream(found.spliterator(), false).toList();
    }
  }
}
