package io.oncefs.storage.rocksdb.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreRig;
import io.oncefs.chunk.store.StoreUnusable;
import io.oncefs.common.DirectoryKind;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import io.oncefs.storage.rocksdb.DirectoryImage;
import io.oncefs.storage.rocksdb.RocksStoreProvider;
import io.oncefs.storage.rocksdb.space.OpenedDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which directories are refused by open and format, and the advice in the error messages. */
class OpeningTest {
  private static final StoreId OTHER = new StoreId(new Id128(1, 2));

  @TempDir Path temporary;
  private final RocksStoreProvider provider = new RocksStoreProvider();

  private Path formatted(String name, StoreId store) throws StoreUnusable {
    Path directory = temporary.resolve(name);
    provider.format(directory, StoreRig.CLUSTER, store);
    return directory;
  }

  private void assertRefused(Path directory, String... fragments) {
    StoreUnusable refused =
        assertThrows(
            StoreUnusable.class, () -> provider.open(directory, StoreRig.SETTINGS).close());
    for (String each : fragments) {
      assertTrue(refused.getMessage().contains(each), refused.getMessage());
    }
  }

  @Test
  void refusesAnUnformattedDirectory() {
    assertRefused(
        temporary.resolve("none"), "holds no chunk store", "oncefs format chunkserver --cluster");
    assertTrue(Files.notExists(temporary.resolve("none")));
  }

  @Test
  void aDirectoryThatIsInUseNamesTheProcess() throws Exception {
    Path directory = formatted("a", StoreRig.STORE);
    try (ChunkStore running = provider.open(directory, StoreRig.SETTINGS)) {
      assertEquals(1, running.generation().value());
      assertRefused(directory, "in use by process " + ProcessHandle.current().pid());
    }
    provider.open(directory, StoreRig.SETTINGS).close();
  }

  @Test
  void aStoreAndItsCopyGetDifferentStartIds() throws Exception {
    Path directory = formatted("a", StoreRig.STORE);
    Path copy = DirectoryImage.take(directory, temporary.resolve("copy"));
    try (ChunkStore real = provider.open(directory, StoreRig.SETTINGS);
        ChunkStore other = provider.open(copy, StoreRig.SETTINGS)) {
      assertEquals(real.generation(), other.generation());
      assertNotEquals(real.startId(), other.startId());
    }
  }

  @Test
  void aRetiredDirectoryNamesTheStoreAndHowToReplaceIt() throws Exception {
    Path directory = formatted("a", StoreRig.STORE);
    try (ChunkStore running = provider.open(directory, StoreRig.SETTINGS)) {
      running.retire("a later start is registered");
    }
    assertRefused(
        directory,
        "copy of store " + StoreRig.STORE,
        "a later start is registered",
        "mv " + directory,
        "oncefs format chunkserver --cluster " + StoreRig.CLUSTER);
  }

  @Test
  void aFormattedDirectoryIsNotFormattedAgain() throws Exception {
    Path directory = formatted("a", StoreRig.STORE);
    StoreUnusable refused =
        assertThrows(
            StoreUnusable.class, () -> provider.format(directory, StoreRig.CLUSTER, OTHER));
    assertTrue(refused.getMessage().contains(StoreRig.STORE.toString()), refused.getMessage());
    Path foreign = Files.createDirectory(temporary.resolve("b"));
    Files.writeString(foreign.resolve("thesis.txt"), "mine");
    assertThrows(StoreUnusable.class, () -> provider.format(foreign, StoreRig.CLUSTER, OTHER));
    assertEquals("mine", Files.readString(foreign.resolve("thesis.txt")));
  }

  @Test
  void refusesAnIncompleteFormat() throws Exception {
    Path directory = formatted("a", StoreRig.STORE);
    Files.delete(directory.resolve(StoreProperties.FILE));
    assertRefused(directory, "holds no chunk store", StoreProperties.FILE);
    StoreUnusable refused =
        assertThrows(
            StoreUnusable.class, () -> provider.format(directory, StoreRig.CLUSTER, OTHER));
    assertFalse(refused.getMessage().contains("rm "), refused.getMessage());
    runAdvice(refused);
    assertTrue(Files.exists(temporary.resolve("a.old").resolve(OpenedDatabase.DATABASE)));
    provider.format(directory, StoreRig.CLUSTER, OTHER);
  }

  /** Runs the command in the message, with a stand-in for {@code oncefs} that checks its --dir. */
  private static void runAdvice(StoreUnusable refused) throws Exception {
    String command = refused.getMessage().split("`", -1)[1];
    Process shell =
        new ProcessBuilder("sh", "-c", "oncefs() { test $# = 6; }; " + command).inheritIO().start();
    assertEquals(0, shell.waitFor(), command);
  }

  @ParameterizedTest
  @EnumSource
  void aStoreIsFormattedAndReplacedAsAdvisedOnTheSameDisk(DirectoryKind kind) throws Exception {
    Path directory = kind.create(temporary, "it's a store");
    Path disk = directory.toRealPath();
    for (int round = 0; round < 2; round++) {
      provider.format(directory, StoreRig.CLUSTER, StoreRig.STORE);
      try (ChunkStore running = provider.open(directory, StoreRig.SETTINGS)) {
        running.retire("a later start is registered");
      }
      assertTrue(Files.exists(disk.resolve(StoreProperties.FILE)));
      runAdvice(
          assertThrows(
              StoreUnusable.class, () -> provider.open(directory, StoreRig.SETTINGS).close()));
    }
    try (Stream<Path> all = Files.walk(temporary)) {
      assertEquals(2, all.filter(each -> each.endsWith(StoreProperties.FILE)).count());
    }
    assertEquals(kind == DirectoryKind.MOUNT_POINT, Files.exists(disk.resolve("lost+found")));
  }

  @Test
  void aDanglingLinkIsNotFormatted() throws Exception {
    Files.createSymbolicLink(temporary.resolve("a"), temporary.resolve("unmounted"));
    StoreUnusable refused = assertThrows(StoreUnusable.class, () -> formatted("a", OTHER));
    assertTrue(refused.getMessage().contains("which does not exist"), refused.getMessage());
  }

  @Test
  void aLaterFormatNamesBothVersions() throws Exception {
    Path directory = formatted("a", StoreRig.STORE);
    Path file = directory.resolve(StoreProperties.FILE);
    Files.writeString(file, Files.readString(file).replace("format=4", "format=5"));
    assertRefused(directory, "says format 5", "reads format 4");
  }

  @Test
  void refusesMixedFilesAndNamesBothStores() throws Exception {
    Path directory = formatted("a", StoreRig.STORE);
    Path other = formatted("b", OTHER);
    Path database = directory.resolve(OpenedDatabase.DATABASE);
    DirectoryImage.delete(database);
    Files.move(other.resolve(OpenedDatabase.DATABASE), database);
    assertRefused(
        directory, StoreRig.STORE.toString(), OTHER.toString(), "mv " + directory, ".damaged");
  }

  @Test
  void refusesAMissingDatabase() throws Exception {
    Path directory = formatted("a", StoreRig.STORE);
    DirectoryImage.delete(directory.resolve(OpenedDatabase.DATABASE));
    assertRefused(
        directory,
        "does not open",
        "mv "
            + directory
            + " "
            + directory
            + ".damaged && oncefs format chunkserver --cluster "
            + StoreRig.CLUSTER);
  }

  @Test
  void refusesACorruptPropertiesFile() throws Exception {
    Path directory = formatted("a", StoreRig.STORE);
    Path file = directory.resolve(StoreProperties.FILE);
    Files.writeString(file, "format=4\ncluster=x\nstore=y\n");
    assertRefused(directory, "damaged");
    Files.write(file, new byte[] {(byte) 0xFF, 0, 1});
    assertRefused(directory, StoreProperties.FILE);
  }
}
