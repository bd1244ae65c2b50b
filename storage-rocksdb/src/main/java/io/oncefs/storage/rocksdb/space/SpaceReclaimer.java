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

  /** Limits the chunks of one call. The rest wait for the next. */
  private static final int CHUNKS_MAX = 10_000;

  private final Database database;
  private final CommitPipeline commits;
  private final DiskSpace space;
  private final Lock noCommits;

  /**
   * The chunks that changed during the current run. Their marker may be a new one, and must stay.
   */
  private final Set<ChunkId> changedMeanwhile = ConcurrentHashMap.newKeySet();

  private final CompactRangeOptions options =
      new CompactRangeOptions().setExclusiveManualCompaction(false);

  private volatile boolean running;
  private volatile boolean stopping;

  /**
   * @param noCommits a lock that excludes all commits
   */
  public SpaceReclaimer(
      Database database, CommitPipeline commits, DiskSpace space, Lock noCommits) {
    this.database = database;
    this.commits = commits;
    this.space = space;
    this.noCommits = noCommits;
  }

  /** Notes a durable unit. It must be called before the next commit to its chunks. */
  public void committed(UnitPlan plan) {
    if (running) {
      changedMeanwhile.addAll(plan.outcomes().keySet());
    }
  }

  /** Reclaims space, and returns whether work remains. */
  public synchronized boolean reclaim() throws StoreFailed {
    try {
      List<ChunkId> marked = begin();
      int done = compactRuns(marked);
      if (done > 0) {
        end(marked.subList(0, done));
      }
      return done < marked.size() || done == CHUNKS_MAX;
    } catch (RocksDBException | IOException failed) {
      DamageMarker.write(database.store(), failed);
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
   * Compacts the marked chunks, each run of consecutive ids as one range.
   *
   * @return how many are done, which is not all if the disk is full or the store is closing
   */
  private int compactRuns(List<ChunkId> marked) throws StoreFailed, RocksDBException {
    int done = 0;
    while (done < marked.size() && !stopping && space.hasRoomToCompact()) {
      if (done == 0) {
        flush();
      }
      int end = endOfRun(marked, done);
      if (!compact(marked.get(done), marked.get(end - 1))) {
        break;
      }
      done = end;
    }
    return done;
  }

  private void flush() throws RocksDBException {
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
      database.flush(flush);
    }
  }

  private static int endOfRun(List<ChunkId> marked, int from) {
    int end = from + 1;
    while (end < marked.size() && marked.get(end).value() == marked.get(end - 1).value() + 1) {
      end++;
    }
    return end;
  }

  /** Returns false if the compaction was postponed. */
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
      if (isPostponed(failed)) {
        LOG.info("reclaiming space is postponed: {}", failed.getMessage());
        return false;
      }
      throw failed;
    }
  }

  /**
   * Whether the compaction was cancelled or found the disk full. RocksDB resumes once there is
   * space. Until then it fails with a status that its Java API reports as Undefined.
   */
  private static boolean isPostponed(RocksDBException failed) {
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

  /** Cancels the current run. The rest is done after the next start. */
  public void stop() {
    stopping = true;
    options.setCanceled(true);
  }

  @Override
  public void close() {
    options.close();
  }
}
