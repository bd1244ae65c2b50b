package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.TableStoreException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/**
 * Owns the native handles of one database, and closes them in order when the last reference is
 * released. The store, each view and each cursor hold one reference.
 */
final class RocksDatabase {
  private final Path directory;
  private final RocksSettings settings;
  private final RocksDB database;
  private final ReadOptions readOptions = new ReadOptions();
  private final WriteOptions writeOptions = new WriteOptions().setSync(false);
  private final AtomicInteger references = new AtomicInteger(1);
  private volatile @Nullable Runnable whenClosed;

  private RocksDatabase(Path directory, RocksSettings settings, RocksDB database) {
    this.directory = directory;
    this.settings = settings;
    this.database = database;
  }

  /** Creates an empty database, and closes it. */
  static void create(Path directory, RocksMemory memory) throws RocksDBException {
    open(directory, new RocksSettings(memory).createIfMissing()).release();
  }

  /** Opens an existing database, and fails if it is {@link Damage damaged} or lacks entries. */
  static RocksDatabase open(Path directory, RocksMemory memory) throws RocksDBException {
    Damage.requireNone(directory);
    RocksDatabase opened = open(directory, new RocksSettings(memory));
    try {
      opened.requireNoGap();
      return opened;
    } catch (RocksDBException e) {
      opened.release();
      throw e;
    }
  }

  private void requireNoGap() throws RocksDBException {
    AppliedPosition position = StoredPosition.decode(database.get(StoredPosition.KEY));
    byte[] expected = StoredSteps.between(AppliedPosition.NOTHING, position);
    byte[] found = database.get(StoredSteps.KEY);
    if (found == null) {
      // The database is new, or comes from a version without this counter.
      database.put(writeOptions, StoredSteps.KEY, expected);
    } else if (!Arrays.equals(expected, found)) {
      throw Damage.of("entries before " + position + " are missing");
    }
  }

  /** Verifies the checksum of every block of the table files, and releases one reference. */
  void verifyAndRelease() throws RocksDBException {
    try {
      database.verifyChecksum();
    } finally {
      release();
    }
  }

  private static RocksDatabase open(Path directory, RocksSettings settings)
      throws RocksDBException {
    try {
      return new RocksDatabase(
          directory, settings, RocksDB.open(settings.options(), directory.toString()));
    } catch (RocksDBException e) {
      settings.close();
      throw e;
    }
  }

  Path directory() {
    return directory;
  }

  RocksDatabase retained() {
    int before = references.getAndUpdate(n -> n == 0 ? 0 : n + 1);
    if (before == 0) {
      throw new IllegalStateException("the tables in " + directory + " are closed");
    }
    return this;
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      writeOptions.close();
      readOptions.close();
      database.close();
      settings.close();
      Runnable last = whenClosed;
      if (last != null) {
        last.run();
      }
    }
  }

  /** Runs the task after the handles are closed. Set it before the last release. */
  void whenClosed(Runnable task) {
    whenClosed = task;
  }

  AppliedPosition position() {
    return StoredPosition.decode(get(StoredPosition.KEY, readOptions));
  }

  AppliedPosition position(ReadOptions options) {
    return StoredPosition.decode(get(StoredPosition.KEY, options));
  }

  byte @Nullable [] get(byte[] key, ReadOptions options) {
    try {
      return database.get(options, key);
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
  }

  byte @Nullable [] get(WriteBatchWithIndex pending, byte[] key) {
    try {
      return pending.getFromBatchAndDB(database, readOptions, key);
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
  }

  TableStoreException unreadable(RocksDBException cause) {
    return failure("cannot read the tables", cause);
  }

  /** Wraps a failure. Corruption is also recorded for the next start. */
  synchronized TableStoreException failure(String message, RocksDBException cause) {
    Damage.recordIfCorrupt(directory, cause);
    return new TableStoreException(message, cause);
  }

  RocksIterator iterator(ReadOptions options) {
    return database.newIterator(options);
  }

  RocksIterator iterator(WriteBatchWithIndex pending) {
    return iterator(pending, readOptions);
  }

  RocksIterator iterator(WriteBatchWithIndex pending, ReadOptions options) {
    return pending.newIteratorWithBase(database.newIterator(options));
  }

  void write(WriteBatchWithIndex batch) throws RocksDBException {
    database.write(writeOptions, batch);
  }

  Snapshot snapshot() {
    return database.getSnapshot();
  }

  void release(Snapshot snapshot) {
    database.releaseSnapshot(snapshot);
  }

  /** Compacts the whole database, and waits for that to finish. */
  void compact() throws RocksDBException {
    database.compactRange();
  }

  void checkpoint(Path target) throws RocksDBException {
    try (Checkpoint checkpoint = Checkpoint.create(database)) {
      checkpoint.createCheckpoint(target.toString());
    }
  }
}
