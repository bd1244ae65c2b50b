package io.oncefs.master.ratis.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.oncefs.common.DataDirectory;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.storage.SnapshotFiles;
import io.oncefs.master.ratis.storage.SnapshotFiles.Snapshot;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.TableStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * A copied snapshot. Tables whose manifest was cut short open without a word, at an earlier
 * position; the name of the snapshot tells. People rename backups, so it is kept in a file, too.
 */
public record Backup(Path directory) {
  private static final String NAME = "name";

  /**
   * Copies the newest snapshot in a master's directory; the master may run meanwhile. The copy has
   * its name once it was restored on trial, and then takes the place of one that was made before.
   *
   * @param newTables opens empty tables below a directory, for that trial
   */
  public static Backup make(Path masterDirectory, Path into, Function<Path, TableStore> newTables)
      throws IOException {
    Snapshot newest = newestIn(masterDirectory);
    String name = newest.directory().getFileName().toString();
    Backup backup = new Backup(into.resolve(name));
    Optional<String> before = backup.owner();
    if (before.isPresent() && !before.equals(newest.owner())) {
      throw new IOException(
          backup.directory + " is a backup of another cluster: choose another --to");
    }
    Path work = into.resolve(name + ".unfinished");
    DurableFiles.deleteTree(work);
    try {
      Path copy = DataDirectory.create(work).resolve(name);
      DurableFiles.copyTree(newest.directory(), copy);
      DurableFiles.write(copy.resolve(NAME), name.getBytes(ISO_8859_1));
      try (TableStore tables = newTables.apply(work.resolve("tables"))) {
        new Backup(copy).restoreTo(tables);
      } catch (TableStoreException unusable) {
        throw new IOException(
            "no backup was made: the copy of "
                + newest.directory()
                + " cannot be restored ("
                + unusable.explanation()
                + "); if it is damaged, name another master with --dir",
            unusable);
      }
      DataDirectory.makeTreePrivate(copy);
      backup.replaceBy(copy);
    } finally {
      DurableFiles.deleteTree(work);
    }
    return backup;
  }

  private static Snapshot newestIn(Path masterDirectory) throws IOException {
    MasterStorage storage = MasterStorage.remains(masterDirectory);
    return new SnapshotFiles(storage.raftGroup(), storage.identity().cluster())
        .newest()
        .orElseThrow(
            () ->
                new IOException(
                    "there is no snapshot in "
                        + masterDirectory
                        + " yet; take one with `oncefs raft snapshot`"));
  }

  /** A crash leaves one of the two whole, under the name or beside it. */
  private void replaceBy(Path copy) throws IOException {
    Path earlier = directory.resolveSibling(directory.getFileName() + ".earlier");
    if (Files.exists(directory)) {
      DurableFiles.deleteTree(earlier);
      DurableFiles.publish(directory, earlier);
    }
    DurableFiles.publish(copy, directory);
    DurableFiles.deleteTree(earlier);
  }

  /** The cluster it is of; empty if the directory is no backup. */
  public Optional<String> owner() throws IOException {
    return new Snapshot(AppliedPosition.NOTHING, directory).owner();
  }

  /**
   * Has the tables hold what it does; they may share its files from then on.
   *
   * @throws TableStoreException if it is damaged, or has lost its end
   */
  public void restoreTo(TableStore tables) throws IOException {
    Path file = directory.resolve(NAME);
    String name =
        Files.exists(file)
            ? Files.readString(file, ISO_8859_1)
            : String.valueOf(directory.getFileName());
    Optional<AppliedPosition> end = SnapshotFiles.positionIn(name);
    if (end.isPresent()) {
      new Snapshot(end.get(), directory).restoreTo(tables);
      return;
    }
    // Of an earlier version, and renamed: all that is known is that no snapshot is of nothing.
    tables.restore(directory);
    if (tables.applied().equals(AppliedPosition.NOTHING)) {
      throw new TableStoreException("its tables are empty", null);
    }
  }
}
