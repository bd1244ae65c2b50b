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
 * Owns the native handles of one database, and closes them, in order, when the last user has
 * released it: the store, each view and each cursor hold it once.
 */
final class RocksDatabase {
  private final Path directory;
  private final RocksSettings settings;
  private final RocksDB database;
  private final ReadOptions reading = new ReadOptions();
  private final WriteOptions writing = new WriteOptions().setSync(false);
  private final AtomicInteger users = new AtomicInteger(1);
  private volatile @Nullable Runnable whenClosed;

  private RocksDatabase(Path directory, RocksSettings settings, RocksDB database) {
    this.directory = directory;
    this.settings = settings;
    this.database = database;
  }

  /** Makes an empty database and closes it again. */
  static void create(Path directory, RocksMemory memory) throws RocksDBException {
    open(directory, new RocksSettings(memory).createIfMissing()).release();
  }

  /** Opens a database that exists, unless it is found {@link Damage damaged} or lacks entries. */
  static RocksDatabase open(Path directory, RocksMemory memory) throws RocksDBException {
    Damage.requireNone(directory);
    RocksDatabase opened = open(directory, new RocksSettings(memory));
    try {
      opened.requireAllSteps();
      return opened;
    } catch (RocksDBException e) {
      opened.release();
      throw e;
    }
  }

  private void requireAllSteps() throws RocksDBException {
    AppliedPosition position = StoredPosition.decode(database.get(StoredPosition.KEY));
    byte[] all = StoredSteps.between(AppliedPosition.NOTHING, position);
    byte[] found = database.get(StoredSteps.KEY);
    if (found == null) {
      // New, or of a version that did not count.
      database.put(writing, StoredSteps.KEY, all);
    } else if (!Arrays.equals(all, found)) {
      throw Damage.of("entries before " + position + " are missing");
    }
  }

  /** Reads every block of its table files. */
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
    int before = users.getAndUpdate(n -> n == 0 ? 0 : n + 1);
    if (before == 0) {
      throw new IllegalStateException("the tables in " + directory + " are closed");
    }
    return this;
  }

  void release() {
    if (users.decrementAndGet() == 0) {
      writing.close();
      reading.close();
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
    return StoredPosition.decode(get(StoredPosition.KEY, reading));
  }

  AppliedPosition position(ReadOptions at) {
    return StoredPosition.decode(get(StoredPosition.KEY, at));
  }

  byte @Nullable [] get(byte[] key, ReadOptions at) {
    try {
      return database.get(at, key);
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
  }

  byte @Nullable [] get(WriteBatchWithIndex pending, byte[] key) {
    try {
      return pending.getFromBatchAndDB(database, reading, key);
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
  }

  TableStoreException unreadable(RocksDBException cause) {
    return failure("cannot read the tables", cause);
  }

  /** If it is damage, the next start knows of it. */
  synchronized TableStoreException failure(String what, RocksDBException cause) {
    Damage.note(directory, cause);
    return new TableStoreException(what, cause);
  }

  RocksIterator iterator(ReadOptions at) {
    return database.newIterator(at);
  }

  RocksIterator iterator(WriteBatchWithIndex pending) {
    return iterator(pending, reading);
  }

  RocksIterator iterator(WriteBatchWithIndex pending, ReadOptions at) {
    return pending.newIteratorWithBase(database.newIterator(at));
  }

  void write(WriteBatchWithIndex batch) throws RocksDBException {
    database.write(writing, batch);
  }

  Snapshot snapshot() {
    return database.getSnapshot();
  }

  void release(Snapshot snapshot) {
    database.releaseSnapshot(snapshot);
  }

  /** Returns once every row is where it stays. */
  void compact() throws RocksDBException {
    database.compactRange();
  }

  void checkpoint(Path target) throws RocksDBException {
    try (Checkpoint checkpoint = Checkpoint.create(database)) {
      checkpoint.createCheckpoint(target.toString());
    }
  }
}
