package io.oncefs.storage.rocksdb.space;

import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.chunk.store.UnitPlan;
import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.disk.DamageMarker;
import io.oncefs.storage.rocksdb.disk.DiskFullErrors;
import io.oncefs.storage.rocksdb.format.ColumnFamily;
import io.oncefs.storage.rocksdb.format.Keys;
import io.oncefs.storage.rocksdb.format.RowBatch;
import io.oncefs.storage.rocksdb.journal.CommitPipeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the key ranges of cut and deleted chunks, because a range deletion frees no space by
 * itself. A marker row, written with the deletion, records the pending work across restarts.
 */
public final class SpaceReclaimer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);

  /** Of one call; what is left waits for the next one. */
  private static final int CHUNKS_MAX = 10_000;

  private final Database database;
  private final CommitPipeline commits;
  private final DiskSpace space;
  private final Lock noCommits;

  /** Chunks whose outcome changed while space was being reclaimed: their mark may be a new one. */
  private final Set<ChunkId> changedMeanwhile = ConcurrentHashMap.newKeySet();

  private final CompactRangeOptions options =
      new CompactRangeOptions().setExclusiveManualCompaction(false);

  private volatile boolean running;
  private volatile boolean stopping;

  /**
   * Shares a store's state.
   *
   * @param noCommits held, no unit is being committed
   */
  public SpaceReclaimer(
      Database database, CommitPipeline commits, DiskSpace space, Lock noCommits) {
    this.database = database;
    this.commits = commits;
    this.space = space;
    this.noCommits = noCommits;
  }

  /** The unit is durable; called before others may commit to its chunks. */
  public void committed(UnitPlan plan) {
    if (running) {
      changedMeanwhile.addAll(plan.outcomes().keySet());
    }
  }

  /** Returns whether some of it is left. */
  public synchronized boolean reclaim() throws StoreFailed {
    try {
      List<ChunkId> marked = begin();
      int done = compactRuns(marked);
      if (done > 0) {
        end(marked.subList(0, done));
      }
      return done < marked.size() || done == CHUNKS_MAX;
    } catch (RocksDBException | IOException failed) {
      DamageMarker.leave(database.store(), failed);
      throw new StoreFailed("space could not be reclaimed", failed);
    } finally {
      running = false;
    }
  }

  private List<ChunkId> begin() throws RocksDBException {
    noCommits.lock();
    try {
      changedMeanwhile.clear();
      running = true;
    } finally {
      noCommits.unlock();
    }
    List<ChunkId> marked = new ArrayList<>();
    try (RocksIterator keys = database.rocks().newIterator(database.meta(), database.reads())) {
      for (keys.seek(Keys.erased(0)); keys.isValid() && marked.size() < CHUNKS_MAX; keys.next()) {
        long chunk = Keys.chunkErased(keys.key());
        if (chunk == 0) {
          break;
        }
        marked.add(new ChunkId(chunk));
      }
      keys.status();
    }
    return marked;
  }

  /**
   * Chunks whose ids follow each other, at once.
   *
   * @return how many are done: not all if the disk has no room, or the store is being closed
   */
  private int compactRuns(List<ChunkId> marked) throws StoreFailed, RocksDBException {
    int done = 0;
    while (done < marked.size() && !stopping && space.hasRoomToMerge()) {
      if (done == 0) {
        writeTables();
      }
      int end = endOfRun(marked, done);
      if (!compact(marked.get(done), marked.get(end - 1))) {
        break;
      }
      done = end;
    }
    return done;
  }

  private void writeTables() throws RocksDBException {
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
      database.writeTables(flush);
    }
  }

  private static int endOfRun(List<ChunkId> marked, int from) {
    int end = from + 1;
    while (end < marked.size() && marked.get(end).value() == marked.get(end - 1).value() + 1) {
      end++;
    }
    return end;
  }

  /** Returns false if it could not come to its end now. */
  private boolean compact(ChunkId first, ChunkId last) throws RocksDBException {
    byte[] from = Keys.place(first, 0);
    byte[] to = Keys.end(last);
    try {
      for (ColumnFamilyHandle each :
          List.of(database.pieces(), database.bulk(), database.batches())) {
        database.rocks().compactRange(each, from, to, options);
      }
      return true;
    } catch (RocksDBException failed) {
      if (isPutOff(failed)) {
        LOG.info("reclaiming space is postponed: {}", failed.getMessage());
        return false;
      }
      throw failed;
    }
  }

  /**
   * Whether it was broken off, or there was no room: then RocksDB goes on, and merges again once
   * there is some. Until then it refuses with a status that its Java does not know.
   */
  private static boolean isPutOff(RocksDBException failed) {
    Status status = failed.getStatus();
    return DiskFullErrors.isCauseOf(failed)
        || (status != null
            && (status.getCode() == Status.Code.Incomplete
                || status.getCode() == Status.Code.Undefined));
  }

  private void end(List<ChunkId> marked) throws StoreFailed, RocksDBException, IOException {
    noCommits.lock();
    try {
      RowBatch batch = database.newBatch();
      for (ChunkId each : marked) {
        if (!changedMeanwhile.contains(each)) {
          batch.delete(ColumnFamily.META, Keys.erased(each.value()));
        }
      }
      commits.commit(batch);
    } finally {
      noCommits.unlock();
    }
  }

  /** Breaks off what is under way; what is left is done after the next start. */
  public void stop() {
    stopping = true;
    options.setCanceled(true);
  }

  @Override
  public void close() {
    options.close();
  }
}
