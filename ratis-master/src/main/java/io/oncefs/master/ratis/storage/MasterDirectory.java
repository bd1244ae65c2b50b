package io.oncefs.master.ratis.storage;

import io.oncefs.common.DataDirectory;
import io.oncefs.master.tables.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Exchanges the content of a stopped master's directory, for replacement and restore.
 *
 * <p>An ordinary directory is renamed in one step. In a {@linkplain DataDirectory#isPinned pinned}
 * one the entries are moved one by one. {@code meta.properties} leaves first and arrives last, so a
 * master refuses to start on what a crash leaves behind.
 */
public final class MasterDirectory {
  private MasterDirectory() {}

  /**
   * Returns a path for temporary data on the same file system as the directory. Its parent exists.
   *
   * @param purpose one word, which becomes part of the name
   */
  public static Path scratch(Path directory, String purpose) throws IOException {
    DataDirectory.requireNoDanglingLink(directory);
    return DataDirectory.isPinned(directory)
        ? DataDirectory.create(directory.resolve(DataDirectory.QUARANTINE)).resolve(purpose)
        : directory.resolveSibling(directory.getFileName() + "." + purpose);
  }

  /**
   * Moves the data out of the way and returns where it is. Deletes nothing.
   *
   * @param outside an unused path that an ordinary directory is renamed to; the data of a pinned
   *     directory goes to {@code quarantine/N} inside it instead
   */
  public static Path setAside(Path directory, Path outside) throws IOException {
    if (!DataDirectory.isPinned(directory)) {
      DataDirectory.create(Objects.requireNonNull(outside.toAbsolutePath().getParent()));
      DurableFiles.publish(directory, outside);
      return outside;
    }
    Path inside = DataDirectory.create(DataDirectory.nextQuarantine(directory));
    DurableFiles.forceParent(inside);
    if (MetaFile.existsIn(directory)) {
      move(directory.resolve(MetaFile.NAME), inside);
    }
    for (Path each : DataDirectory.entries(directory)) {
      move(each, inside);
    }
    return inside;
  }

  /**
   * Moves a complete master directory into place.
   *
   * @param made a {@link #scratch} path of {@code directory}
   * @param directory must hold no data
   */
  public static void install(Path made, Path directory) throws IOException {
    if (!DataDirectory.isEmpty(directory)) {
      throw new IOException(directory + " is not empty");
    }
    if (!Files.exists(directory)) {
      DurableFiles.publish(made, directory);
      return;
    }
    DataDirectory.closeToOthers(directory);
    Path meta = made.resolve(MetaFile.NAME);
    for (Path each : DataDirectory.entries(made)) {
      if (!each.equals(meta)) {
        move(each, directory);
      }
    }
    move(meta, directory);
    Files.delete(made);
  }

  private static void move(Path entry, Path into) throws IOException {
    DurableFiles.publish(entry, into.resolve(entry.getFileName()));
    DurableFiles.forceParent(entry);
  }
}
