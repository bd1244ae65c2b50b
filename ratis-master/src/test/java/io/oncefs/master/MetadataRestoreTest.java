package io.oncefs.master;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.DirectoryKind;
import io.oncefs.common.Id128;
import io.oncefs.master.core.Fixture;
import io.oncefs.master.core.MasterState;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.LogEntry;
import io.oncefs.master.ratis.snapshot.Backup;
import io.oncefs.master.ratis.snapshot.UnsafeRecovery;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.ReadView;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.master.tables.rocksdb.RocksTables;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.Entropy;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.Host;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Restores a backup with two files into the directory of a new master, without running a master.
 */
@Tag("long")
class MetadataRestoreTest {
  private static final ClusterId CLUSTER = new ClusterId(new Id128(11, 12));
  private static final String LOG = "127.0.0.1:9641";
  private static final AppliedPosition END = new AppliedPosition(1, 1);
  private static final long NOW_MILLIS = 1_800_000_000_000L;

  @TempDir private Path directory;
  private Path backup;
  private int restores;

  /** The RocksDB manifests from when the tables had no file, and one file. */
  private final List<byte[]> earlierManifests = new ArrayList<>();

  @BeforeEach
  void backUpTwoFiles() throws IOException {
    Path lost = directory.resolve("lost");
    try (TableStore tables = RocksTables.open(directory.resolve("tables"), RocksMemory.small())) {
      for (String name : List.of("a", "b")) {
        tables.checkpoint(directory.resolve(name));
        earlierManifests.add(Files.readAllBytes(manifest(directory.resolve(name))));
        assertInstanceOf(Result.Entry.class, create(tables, "/" + name));
      }
      UnsafeRecovery.formatFirstMaster(
          lost, CLUSTER, LOG, new Id128(1, 2), new Id128(3, 4), tables);
    }
    backup = backUp(lost);
  }

  @Test
  void theNewMasterHasTheFilesAndSharesNothingWithABackupThatIsReadOnly() throws IOException {
    files(backup, "").forEach(each -> assertTrue(each.toFile().setReadOnly()));
    Path master = restore(backup, NOW_MILLIS);

    assertFalse(files(backup, ".sst").isEmpty());
    for (Path each : files(backup, ".sst")) {
      assertEquals(1, Files.getAttribute(each, "unix:nlink"), each::toString);
    }
    for (Path each : files(master, "")) {
      assertTrue(Files.getPosixFilePermissions(each).contains(PosixFilePermission.OWNER_WRITE));
    }
    List<Result> second =
        withTables(master, tables -> List.of(create(tables, "/a"), create(tables, "/b")));
    second.forEach(each -> assertInstanceOf(Result.Refused.class, each));
  }

  @Test
  void aBackupMayBeRenamedAndLinkedTo() throws IOException {
    Path renamed = Files.move(backup, backup.resolveSibling("snapshot-2026-12"));
    Path link = Files.createSymbolicLink(directory.resolve("latest"), renamed);
    assertEquals(END, at(NOW_MILLIS).restore(link, directory.resolve("new")).position());
  }

  @ParameterizedTest
  @EnumSource
  void backupAndRestoreWorkFromAndIntoRealDirectories(DirectoryKind kind) throws IOException {
    Path first = kind.create(directory, "first");
    at(NOW_MILLIS).restore(backup, first);
    Path second = kind.create(directory, "second");
    at(NOW_MILLIS).restore(first, second);
    Backup copy =
        Backup.make(
            second,
            kind.create(directory, "shelf"),
            below -> RocksTables.open(below, RocksMemory.small()));
    Path third = restore(copy.directory(), NOW_MILLIS);
    assertInstanceOf(Result.Refused.class, withTables(third, tables -> create(tables, "/b")));
  }

  @Test
  void refusesATruncatedBackupUnderAnyName() throws IOException {
    truncateManifest(1);
    assertRefused(Files.move(backup, backup.resolveSibling("monday")));
  }

  @Test
  void aBackupWithoutANameFileMustMatchItsDirectoryNameOrBeNonEmpty() throws IOException {
    Files.delete(backup.resolve("name"));
    Path renamed = Files.move(backup, backup.resolveSibling("monday"));
    assertEquals(END, at(NOW_MILLIS).restore(renamed, directory.resolve("new")).position());

    Files.move(renamed, backup);
    truncateManifest(1);
    assertRefused(backup);
    truncateManifest(0);
    assertRefused(Files.move(backup, renamed));
  }

  @Test
  void aLaterRestoreUsesHigherIdsWhateverItsSource() throws IOException {
    Path first = restore(backup, NOW_MILLIS);
    Path second = restore(backup, NOW_MILLIS + 1_000);
    Path chained = restore(second, NOW_MILLIS + 2_000);
    Path fromTheOldest = restore(backup, NOW_MILLIS + 3_000);
    assertIdsRise(chained, fromTheOldest);
    assertIdsRise(first, second);
    assertIdsRise(second, chained);
  }

  @Test
  void idsRiseAlsoFromAStateThatIsAheadOfTheClock() throws IOException {
    Path ahead = restore(backup, NOW_MILLIS + 86_400_000);
    Path first = restore(ahead, NOW_MILLIS);
    Path second = restore(ahead, NOW_MILLIS + 1_000);
    assertIdsRise(ahead, first);
    assertIdsRise(first, second);
  }

  private static void assertIdsRise(Path earlier, Path later) throws IOException {
    List<Long> before = withTables(earlier, MetadataRestoreTest::nextIds);
    List<Long> after = withTables(later, MetadataRestoreTest::nextIds);
    for (int i = 0; i < before.size(); i++) {
      assertTrue(after.get(i) > before.get(i) + 1_000_000, () -> before + ", then " + after);
    }
  }

  private static List<Long> nextIds(TableStore tables) {
    try (ReadView view = tables.view()) {
      return Stream.of(Counter.NEXT_FILE, Counter.NEXT_CHUNK)
          .map(each -> Counters.read(view::rows, each))
          .toList();
    }
  }

  private void assertRefused(Path source) {
    Path target = directory.resolve("refused");
    IOException refused =
        assertThrows(IOException.class, () -> at(NOW_MILLIS).restore(source, target));
    assertTrue(String.valueOf(refused.getMessage()).contains("--from"), refused::toString);
    assertFalse(Files.exists(target));
  }

  /** Truncates the manifest to when it had this many files. RocksDB opens that without an error. */
  private void truncateManifest(int files) throws IOException {
    Path manifest = manifest(backup);
    int length = earlierManifests.get(files).length;
    Files.write(manifest, Arrays.copyOf(Files.readAllBytes(manifest), length));
  }

  private Path backUp(Path master) throws IOException {
    Path into = Files.createDirectory(directory.resolve("backups"));
    return Backup.make(master, into, below -> RocksTables.open(below, RocksMemory.small()))
        .directory();
  }

  private Path restore(Path source, long wallMillis) throws IOException {
    Path target = directory.resolve("master-" + ++restores);
    at(wallMillis).restore(source, target);
    return target;
  }

  private static MetadataRestore at(long wallMillis) {
    return new MetadataRestore(CLUSTER, LOG, 0, false, new StoppedHost(wallMillis));
  }

  /** Runs the body on the tables that this master would start with. */
  private static <T> T withTables(Path master, Function<TableStore, T> body) throws IOException {
    MasterStorage storage = UnsafeRecovery.openCopy(master);
    try (TableStore tables = RocksTables.open(storage.tables(), RocksMemory.small())) {
      new UnsafeRecovery(storage, tables, new MasterState(tables)::apply).replay();
      return body.apply(tables);
    }
  }

  private static Result create(TableStore tables, String path) {
    long index = tables.applied().index() + 1;
    RequestId request = new RequestId(new Id128(5, 6), index + 1);
    Command create =
        new Command.Change(new MasterRequest.CreateFile(request, path, Fixture.THREE, true, true));
    MasterState state = new MasterState(tables);
    List<Result> results = new ArrayList<>();
    tables.apply(
        new AppliedPosition(1, index),
        () -> results.add(state.apply(new LogEntry(new Stamp(1, 1), create)).result()));
    return results.get(0);
  }

  private static Path manifest(Path checkpoint) throws IOException {
    return files(checkpoint, "MANIFEST-").get(0);
  }

  private static List<Path> files(Path below, String part) throws IOException {
    try (Stream<Path> tree = Files.walk(below)) {
      return tree.filter(Files::isRegularFile)
          .filter(each -> each.getFileName().toString().contains(part))
          .toList();
    }
  }

  private record StoppedHost(long wallMillis) implements Host, Clock {
    @Override
    public Clock clock() {
      return this;
    }

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public Entropy entropy() {
      return new RealHost(faults()).entropy();
    }

    @Override
    public FaultHandler faults() {
      return new HaltOnFault();
    }

    @Override
    public EventLoop newLoop(String name) {
      throw new AssertionError("no loop is needed");
    }
  }
}
