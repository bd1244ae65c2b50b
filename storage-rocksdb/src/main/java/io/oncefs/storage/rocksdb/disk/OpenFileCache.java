package io.oncefs.storage.rocksdb.disk;

import io.oncefs.common.ChunkId;
import io.oncefs.common.DescriptorBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Keeps a bounded number of recently read files open. Thread-safe. */
public final class OpenFileCache implements AutoCloseable {
  private static final int IDLE_MAX = DescriptorBudget.ofProcess().cachedFiles();

  /** Ordered from the least to the most recently used. */
  private final Map<ChunkId, Entry> entries = new LinkedHashMap<>(IDLE_MAX, 0.75f, true);

  /** Counts invalidations. A file that was opened before one may be stale, and is not cached. */
  private long invalidations;

  /** An open file, which stays open at least until all its users have given it back. */
  public static final class Entry {
    private final FileChannel file;
    private int users = 1;
    private boolean evicted;

    private Entry(FileChannel file) {
      this.file = file;
    }

    public FileChannel file() {
      return file;
    }
  }

  /** Returns the chunk's file, which must be given back, or null if there is none. */
  public @Nullable Entry take(ChunkId chunk, Function<ChunkId, Path> paths) throws IOException {
    long seen;
    synchronized (this) {
      Entry entry = entries.get(chunk);
      if (entry != null && entry.file.isOpen()) {
        entry.users++;
        return entry;
      }
      seen = invalidations;
    }
    // Open it outside the lock, so that other readers do not wait.
    FileChannel file;
    try {
      file = FileChannel.open(paths.apply(chunk), StandardOpenOption.READ);
    } catch (NoSuchFileException none) {
      return null;
    }
    return add(chunk, new Entry(file), seen);
  }

  private synchronized Entry add(ChunkId chunk, Entry opened, long seen) throws IOException {
    if (invalidations != seen) {
      opened.evicted = true;
      return opened;
    }
    Entry replaced = entries.put(chunk, opened);
    if (replaced != null) {
      evict(replaced);
    }
    closeIdle();
    return opened;
  }

  public synchronized void giveBack(Entry entry) throws IOException {
    entry.users--;
    if (entry.evicted && entry.users == 0) {
      entry.file.close();
    }
  }

  /** Makes the next {@link #take} open the chunk's file again. */
  public synchronized void invalidate(ChunkId chunk) throws IOException {
    invalidations++;
    Entry entry = entries.remove(chunk);
    if (entry != null) {
      evict(entry);
    }
  }

  private void closeIdle() throws IOException {
    Iterator<Entry> eldest = entries.values().iterator();
    while (entries.size() > IDLE_MAX && eldest.hasNext()) {
      Entry entry = eldest.next();
      eldest.remove();
      evict(entry);
    }
  }

  private static void evict(Entry entry) throws IOException {
    entry.evicted = true;
    if (entry.users == 0) {
      entry.file.close();
    }
  }

  @Override
  public synchronized void close() {
    try {
      invalidations++;
      for (Entry each : entries.values()) {
        evict(each);
      }
      entries.clear();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
