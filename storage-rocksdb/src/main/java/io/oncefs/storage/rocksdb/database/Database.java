package io.oncefs.storage.rocksdb.database;

import io.oncefs.common.LogHeaders;
import io.oncefs.storage.rocksdb.disk.DamageMarker;
import io.oncefs.storage.rocksdb.disk.DirectFile;
import io.oncefs.storage.rocksdb.format.ColumnFamily;
import io.oncefs.storage.rocksdb.format.RowBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/**
 * Owns every native handle of one database and closes them in the reverse order of their making.
 * Whoever uses one must see to it that {@link #close} does not run meanwhile.
 */
public final class Database implements AutoCloseable {
  private final Path directory;
  private final Deque<AbstractNativeReference> owned = new ArrayDeque<>();
  private final RocksDB rocks;
  private final List<ColumnFamilyHandle> families = new ArrayList<>();
  private final Map<ColumnFamily, ColumnFamilyHandle> handles = new EnumMap<>(ColumnFamily.class);
  private final Map<ColumnFamily, Integer> ids = new EnumMap<>(ColumnFamily.class);
  private final DeferredIndexWrites late;
  private final Statistics statistics;
  private final ReadOptions reads;
  private final ReadOptions scans;
  private final WriteOptions synced;

  /**
   * Opens the database.
   *
   * @param create whether to make it; it must not exist then, and must otherwise
   */
  public Database(Path directory, DatabaseOptions tuning, boolean create) throws RocksDBException {
    this.directory = directory;
    boolean opened = false;
    boolean direct = DirectFile.isPossibleIn(store());
    try {
      Cache cache = own(new LRUCache(tuning.cacheBytes()));
      WriteBufferManager buffers = own(new WriteBufferManager(tuning.writeBuffersBytes(), cache));
      statistics = own(new Statistics());
      statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
      reads = own(new ReadOptions().setVerifyChecksums(true));
      scans = own(new ReadOptions().setVerifyChecksums(true).setFillCache(false));
      synced = own(new WriteOptions().setSync(true));
      List<ColumnFamilyDescriptor> wanted = new ArrayList<>();
      for (ColumnFamily each : ColumnFamily.values()) {
        wanted.add(new ColumnFamilyDescriptor(each.storedName(), own(tuning.of(each, cache))));
      }
      if (!create) {
        check(directory);
      }
      rocks =
          own(
              RocksDB.open(
                  own(tuning.database(buffers, statistics, create, direct)),
                  directory.toString(),
                  wanted,
                  families));
      families.forEach(this::own);
      Iterator<ColumnFamilyHandle> inOrder = families.iterator();
      for (ColumnFamily each : ColumnFamily.values()) {
        ColumnFamilyHandle handle = inOrder.next();
        handles.put(each, handle);
        ids.put(each, handle.getID());
      }
      late =
          new DeferredIndexWrites(
              rocks, own(new WriteOptions().setDisableWAL(true)), () -> new RowBatch(ids));
      opened = true;
    } finally {
      if (!opened) {
        close();
      }
    }
  }

  private <T extends AbstractNativeReference> T own(T handle) {
    owned.push(handle);
    return handle;
  }

  /** The directory of the store that this is the database of. */
  public Path store() {
    return Objects.requireNonNull(directory.toAbsolutePath().getParent());
  }

  public RocksDB rocks() {
    return rocks;
  }

  /** An empty batch for {@link #write}. */
  public RowBatch newBatch() {
    return new RowBatch(ids);
  }

  /** Makes changes that the journal has; whoever asks for a family from now on finds them. */
  public void write(RowBatch rows) throws RocksDBException {
    late.write(rows);
  }

  /** Has RocksDB put all that was written into tables. */
  public void writeTables(FlushOptions options) throws RocksDBException {
    late.catchUp();
    rocks.flush(options, families);
  }

  private ColumnFamilyHandle handle(ColumnFamily family) {
    return Objects.requireNonNull(handles.get(family));
  }

  public ColumnFamilyHandle meta() {
    return handle(ColumnFamily.META);
  }

  public ColumnFamilyHandle replicas() {
    return handle(ColumnFamily.REPLICAS);
  }

  /**
   * To be asked for anew for each read: rows of it may be {@link DeferredIndexWrites late} until
   * then. So it waits as a commit does, while RocksDB is behind with its tables.
   *
   * @throws RocksDBException that says nothing of damage: whatever RocksDB has, these are whole
   */
  public ColumnFamilyHandle batches() throws RocksDBException {
    try {
      late.catchUp();
    } catch (RocksDBException stopped) {
      DamageMarker.leave(store(), stopped);
      RocksDBException behind = new RocksDBException("no rows are taken: " + stopped.getMessage());
      behind.initCause(stopped);
      throw behind;
    }
    return handle(ColumnFamily.BATCHES);
  }

  public ColumnFamilyHandle pieces() {
    return handle(ColumnFamily.PIECES);
  }

  public ColumnFamilyHandle bulk() {
    return handle(ColumnFamily.BULK);
  }

  public List<ColumnFamilyHandle> families() {
    return families;
  }

  public Statistics statistics() {
    return statistics;
  }

  /**
   * Verifies the checksums of everything read. That bytes are checked again by {@code Pieces} is no
   * reason to do without: a damaged block that is not checked can crash it.
   */
  public ReadOptions reads() {
    return reads;
  }

  /**
   * The same for what is read in long runs: it leaves the cache to what is asked for again and
   * again, and need not push out a block for each that it reads.
   */
  public ReadOptions scans() {
    return scans;
  }

  /** Returns from a write when it is durable. */
  public WriteOptions synced() {
    return synced;
  }

  @Override
  public void close() {
    while (!owned.isEmpty()) {
      owned.pop().close();
    }
  }

  private static void check(Path directory) throws RocksDBException {
    try {
      String damage = LogHeaders.damage(directory);
      if (damage != null) {
        throw new RocksDBException(damage);
      }
    } catch (IOException unreadable) {
      throw new RocksDBException(directory + " cannot be read: " + unreadable);
    }
  }
}
