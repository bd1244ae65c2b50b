package io.oncefs.storage.rocksdb.disk;

import io.oncefs.chunk.store.StoreUnusable;
import io.oncefs.common.ClusterId;
import io.oncefs.common.StoreId;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Properties;

/**
 * The file {@code store.properties}: what a person, and the next start, can tell about a store
 * without opening it. It is written last, so a directory that has it was formatted to the end.
 */
public record StoreProperties(ClusterId cluster, StoreId store) {
  public static final String FILE = "store.properties";

  /** Of everything below the directory; raised when an older release could not read it. */
  public static final int FORMAT = 4;

  /** Writes it durably. */
  public void write(Path directory) throws IOException {
    String text =
        "# A chunk store of OnceFS. Made by `oncefs format chunkserver`; do not edit.\n"
            + ("format=" + FORMAT + "\n")
            + ("cluster=" + cluster + "\n")
            + ("store=" + store + "\n");
    Path draft = directory.resolve(FILE + ".tmp");
    try (FileChannel file =
        FileChannel.open(
            draft,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
      file.force(true);
    }
    Files.move(draft, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
    sync(directory);
  }

  /** Makes the names in a directory durable. */
  public static void sync(Path directory) throws IOException {
    try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
      names.force(true);
    }
  }

  public static StoreProperties read(Path directory) throws StoreUnusable {
    Path file = directory.resolve(FILE);
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(Files.readString(file, StandardCharsets.UTF_8)));
    } catch (NoSuchFileException missing) {
      throw new StoreUnusable(
          directory
              + " holds no chunk store: it has no "
              + FILE
              + ". If this is the right directory, and it is empty: "
              + RecoveryHints.format("ID", directory),
          missing);
    } catch (IOException | IllegalArgumentException unreadable) {
      throw new StoreUnusable(file + " cannot be read: " + unreadable.getMessage(), unreadable);
    }
    String format = properties.getProperty("format", "none");
    if (!format.equals(Integer.toString(FORMAT))) {
      throw new StoreUnusable(
          file
              + " says format "
              + format
              + "; this release reads format "
              + FORMAT
              + ". Start the release that wrote it",
          null);
    }
    try {
      return new StoreProperties(
          ClusterId.parse(properties.getProperty("cluster", "none")),
          StoreId.parse(properties.getProperty("store", "none")));
    } catch (IllegalArgumentException bad) {
      throw new StoreUnusable(
          file
              + " is damaged: cluster or store is not a UUID. "
              + RecoveryHints.quarantine("ID", directory),
          bad);
    }
  }
}
