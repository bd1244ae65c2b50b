package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.master.ratis.snapshot.UnsafeRecovery;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.master.tables.rocksdb.RocksTables;
import io.oncefs.ops.cli.FakeAdminHttp;
import io.oncefs.ops.cli.Ran;
import io.oncefs.ops.cli.SharedCluster;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.MasterPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A master has an old snapshot, and is asked for a fresh one. */
class BackupCommandTest {
  private static final String SNAPSHOT = "/v1/raft/snapshot";

  @RegisterExtension private static final SharedCluster another = new SharedCluster(0);
  @TempDir private Path directory;
  @RegisterExtension private final FakeAdminHttp master = new FakeAdminHttp();

  private Ran backup() throws IOException {
    return backupOfAMasterAt(master.address());
  }

  private Ran backupOfAMasterAt(String address) throws IOException {
    ClusterId cluster = new ClusterId(new Id128(1, 2));
    ClusterFile.write(directory.resolve("oncefs.conf"), new Quorum(cluster, List.of(address)));
    try (TableStore tables = RocksTables.open(directory.resolve("tables"), RocksMemory.small())) {
      tables.apply(new AppliedPosition(1, 5), () -> {});
      String log = MasterPorts.raft(address);
      UnsafeRecovery.found(
          directory.resolve("m"), cluster, log, new Id128(3, 4), new Id128(5, 6), tables);
    }
    return Ran.command("metadata", "backup", "--dir=" + directory.resolve("m"), "--to=" + to());
  }

  private Path to() {
    return directory.resolve("backups");
  }

  @Test
  void theOldOneWillDoIfTheMasterDoesNotAnswer() throws IOException {
    assertOldOneDoes(backup());
  }

  @Test
  void onlyItsOwnerCanReadABackupOrAMastersDirectory() throws IOException {
    assertEquals(0, backup().exit());

    try (Stream<Path> files = Files.walk(to())) {
      for (Path each : Stream.concat(files, Stream.of(directory.resolve("m"))).toList()) {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(each));
        assertEquals("------", mode.substring(3), each.toString());
      }
    }
  }

  @Test
  void orIfOneOfAnotherClusterHasItsPorts() throws IOException {
    assertOldOneDoes(backupOfAMasterAt(another.masters()));
  }

  private void assertOldOneDoes(Ran ran) {
    assertEquals(0, ran.exit(), ran.toString());
    assertTrue(ran.err().contains("could not take a fresh snapshot"), ran.toString());
    assertFalse(ran.err().contains("null"), ran.toString());
    assertTrue(Files.exists(to().resolve("snapshot-1-5")));
  }

  @ParameterizedTest
  @CsvSource({"401, 4", "403, 4", "503, 11", "202, 11", "200, 11"})
  void itWillNotIfTheMasterAnswersAndTakesNone(int status, int exit) throws IOException {
    master.serve(SNAPSHOT, () -> status, "{\"index\":-1}");
    Ran ran = backup();
    assertEquals(exit, ran.exit(), ran.toString());
    assertFalse(Files.exists(to()));
  }

  @Test
  void oneThatIsUnderWayIsWaitedFor() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    master.serve(SNAPSHOT, () -> asked.incrementAndGet() < 3 ? 202 : 200, "{\"index\":5}");
    Ran ran = backup();
    assertEquals(0, ran.exit(), ran.toString());
    assertEquals(3, asked.get());
  }
}
