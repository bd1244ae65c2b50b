package io.oncefs.storage.rocksdb.journal;

import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.common.Slice;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.format.Keys;
import io.oncefs.storage.rocksdb.format.MetaRows;
import io.oncefs.storage.rocksdb.format.RowBatch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Commits write batches: first durably to the journal, then to RocksDB, whose own log is off. It
 * periodically flushes buffered payload and the memtables, then recycles the journal segments that
 * they cover.
 *
 * <p>Batches enter both in the same order, one at a time. A segment is recycled only if RocksDB had
 * all of it when the flush began.
 *
 * <p>After a failure it commits nothing more, because the disk's state is unknown and later records
 * could not be told from damage.
 */
public final class CommitPipeline implements AutoCloseable {
  /** Full segments from which on tables are wanted: {@code WriteBuffer} has memory for one more. */
  private static final int SEGMENTS_FULL = 3;

  /** Live segments from which on units wait for them. */
  private static final int SEGMENTS_MAX = 12;

  private static final long POLL_MILLIS = 5;

  private static final String UNFLUSHED = "rocksdb.num-immutable-mem-table";

  private final Database database;
  private final Journal journal;
  private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);

  /** Tables with everything in segments below this one are being written; 0 if none are. */
  private long flushingBelow;

  /** Has tables written in its own time; null if they are at once. */
  private @Nullable Runnable beforeTables;

  /** It was asked to. */
  private boolean awaitingTables;

  private boolean closing;

  private @Nullable Throwable failure;

  public CommitPipeline(Database database, Journal journal) {
    this.database = database;
    this.journal = journal;
  }

  /**
   * Gives somebody the time to see to what is in the journal and not in RocksDB, before that part
   * of the journal is let go. Must call {@link #writeTables} then, on another thread.
   */
  public synchronized void beforeTables(Runnable run) {
    beforeTables = run;
  }

  /** Returns once there is room in the journal: so much may be in no table yet, and no more. */
  public synchronized void awaitTables() throws StoreFailed {
    try {
      while (journal.liveSegments() > SEGMENTS_MAX && failure == null && !closing) {
        tendTables();
        throwIfStopped();
        wait(POLL_MILLIS);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new StoreFailed("interrupted before anything was written", interrupted);
    } catch (RocksDBException | IOException failed) {
      fail(failed);
    }
  }

  /** Only a write shows that RocksDB could not write a table, and will write none. */
  private void throwIfStopped() throws RocksDBException {
    try (WriteBatch nothing = new WriteBatch()) {
      database.rocks().write(unlogged, nothing);
    }
  }

  /** Nobody has to wait any more: the next start writes what is in no table. */
  public synchronized void stopWaiting() {
    closing = true;
    notifyAll();
  }

  /** Makes a batch durable and visible. */
  public synchronized void commit(RowBatch batch)
      throws StoreFailed, RocksDBException, IOException {
    commit(batch, batch.bytes(), () -> {});
  }

  /** Keeps what is in the journal and not in the batch, or adds it to the batch. */
  public interface Rest {
    void keep();
  }

  /**
   * Makes a batch durable and visible.
   *
   * @param logged what the next start gives to RocksDB, if it has to: the batch, and perhaps more
   * @param rest has that kept, before anything else is committed
   * @throws StoreFailed because of an earlier failure; nothing was written
   */
  public synchronized void commit(RowBatch batch, Slice logged, Rest rest)
      throws StoreFailed, RocksDBException, IOException {
    if (failure != null) {
      throw new StoreFailed("an earlier write failed; restart the server to recover", failure);
    }
    try {
      long segment = journal.current();
      journal.append(logged);
      if (journal.current() > segment) {
        noteEnd();
      }
      rest.keep();
      database.write(batch);
      tendTables();
    } catch (RocksDBException | IOException | RuntimeException | Error failed) {
      // Whatever it was: the next one, who waits for this lock, must not write behind it.
      failure = failed;
      throw failed;
    }
  }

  /** Something that batches rest on could not be written. */
  public synchronized void fail(Throwable because) {
    if (failure == null) {
      failure = because;
    }
  }

  /** Lets go of what is in tables by now, and has more written if it is time. */
  private void tendTables() throws RocksDBException, IOException {
    if (flushingBelow > 0 && !isAnyUnflushed()) {
      journal.retireBelow(flushingBelow);
      flushingBelow = 0;
    }
    if (flushingBelow == 0 && journal.liveSegments() > SEGMENTS_FULL) {
      if (beforeTables == null) {
        writeTables(journal.current());
      } else if (!awaitingTables) {
        awaitingTables = true;
        beforeTables.run();
      }
    }
  }

  /** The segment of the journal that is written to. */
  public synchronized long current() {
    return journal.current();
  }

  /**
   * Has RocksDB write all it holds in memory to tables, and does not wait for it.
   *
   * @param below it has everything that segments below this one have, but for what lies in files
   */
  public synchronized void writeTables(long below) throws RocksDBException {
    awaitingTables = false;
    try (FlushOptions options =
        new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
      database.writeTables(options);
    }
    flushingBelow = below;
  }

  /**
   * Has a start miss the segment that was just begun, should it be gone: the one before it ends
   * like any last one. In RocksDB's own log, durably, before anything in that segment is
   * acknowledged.
   */
  private void noteEnd() throws RocksDBException {
    byte[] number = MetaRows.number(Keys.JOURNAL, journal.current());
    database.rocks().put(database.meta(), database.synced(), Keys.JOURNAL, number);
  }

  /** Segments of the journal that hold what is in no table yet; at once, whatever is written. */
  public int journalSegments() {
    return journal.liveSegments();
  }

  /** What the journal takes before it goes on in another file, which may have to be made. */
  public long journalRoomBytes() {
    return journal.roomBytes();
  }

  /** What the journal takes of the disk, whether it is in use or not. */
  public long journalBytes() {
    return journal.bytes();
  }

  private boolean isAnyUnflushed() throws RocksDBException {
    for (ColumnFamilyHandle each : database.families()) {
      if (database.rocks().getLongProperty(each, UNFLUSHED) > 0) {
        return true;
      }
    }
    return false;
  }

  /** What is in no table yet is found in the journal by the next start. */
  @Override
  public synchronized void close() throws IOException {
    unlogged.close();
    journal.close();
  }
}
