package io.oncefs.storage.rocksdb;

import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.chunk.store.StoreFull;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.chunk.store.UnitPlan;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.runtime.real.DaemonPool;
import io.oncefs.storage.rocksdb.buffer.BufferedChunk;
import io.oncefs.storage.rocksdb.buffer.BufferedChunk.Run;
import io.oncefs.storage.rocksdb.buffer.WriteBuffer;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.database.ReplicaStates;
import io.oncefs.storage.rocksdb.disk.DamageMarker;
import io.oncefs.storage.rocksdb.extent.BulkPayload;
import io.oncefs.storage.rocksdb.extent.ChunkFileWrites;
import io.oncefs.storage.rocksdb.extent.ChunkFiles;
import io.oncefs.storage.rocksdb.extent.Extent;
import io.oncefs.storage.rocksdb.extent.ExtentCache;
import io.oncefs.storage.rocksdb.format.ColumnFamily;
import io.oncefs.storage.rocksdb.format.Keys;
import io.oncefs.storage.rocksdb.format.RowBatch;
import io.oncefs.storage.rocksdb.format.Scratch;
import io.oncefs.storage.rocksdb.format.ScratchPool;
import io.oncefs.storage.rocksdb.journal.CommitPipeline;
import io.oncefs.storage.rocksdb.space.DiskSpace;
import io.oncefs.storage.rocksdb.space.OpenedDatabase;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes small payload from the {@link WriteBuffer} before its journal segment is reused. A
 * chunk's payload goes to its file ({@link ChunkFiles}) as one run, and a small remainder goes to
 * rows. Keeping all of it in rows would make compaction rewrite it repeatedly.
 *
 * <p>Only committed payload goes to a file, so a seal never cuts such a run. Payload that precedes
 * a large append is written with that append instead.
 */
final class PayloadFlusher {
  private static final Logger LOG = LoggerFactory.getLogger(PayloadFlusher.class);

  /** The shortest run that goes to a chunk's file. Less becomes rows, until more has arrived. */
  private static final int BLOCKS_MIN = 4;

  /** Limits the runs that are synced together, because units that write to files wait meanwhile. */
  private static final int CHUNKS_PER_SYNC_MAX = 16;

  /** The longest run in one extent. */
  private static final int RUN_BLOCKS_MAX = 64;

  private final Database database;
  private final CommitPipeline commits;
  private final ChunkFiles files;
  private final DiskSpace space;
  private final ReplicaStates states;
  private final ExtentCache extentCache;
  private final WriteBuffer buffer;
  private final ScratchPool scratches;
  private final CloseGate gate;

  /** Units that write or cut chunk files hold the read lock, and a flush holds the write lock. */
  private final ReadWriteLock fileLock = new ReentrantReadWriteLock(true);

  private final ExecutorService thread = DaemonPool.of("store-gather", 1);

  private volatile boolean stopping;

  PayloadFlusher(
      OpenedDatabase opened,
      ChunkFiles files,
      DiskSpace space,
      ReplicaStates states,
      ExtentCache extentCache,
      WriteBuffer buffer,
      ScratchPool scratches,
      CloseGate gate) {
    this.database = opened.database();
    this.commits = opened.commits();
    this.files = files;
    this.space = space;
    this.states = states;
    this.extentCache = extentCache;
    this.buffer = buffer;
    this.scratches = scratches;
    this.gate = gate;
    commits.beforeFlush(() -> thread.execute(this::flush));
  }

  /**
   * Returns the lock that a unit must hold until {@link #committed} if it writes chunk files or
   * erases anything.
   */
  Lock unitLock() {
    return fileLock.readLock();
  }

  /** Adds the buffered payload of the unit's chunks to its file writes. */
  void addBuffered(BulkPayload bulk) {
    for (ChunkId each : bulk.chunks()) {
      BufferedChunk buffered = buffer.of(each);
      if (buffered != null) {
        bulk.prepend(each, buffered.unspilled(committedBytes(each)));
      }
    }
  }

  /** Updates the buffer after a unit is durable and its file writes are visible. */
  void committed(WriteUnit unit, UnitPlan plan, BulkPayload bulk) {
    bulk.chunks().forEach(buffer::drop);
    for (Change each : unit.changes()) {
      if (each instanceof Change.Seal seal) {
        BufferedChunk buffered = buffer.of(seal.chunk());
        if (buffered != null) {
          buffered.cut(seal.at().length());
        }
      } else if (each instanceof Change.Drop drop && plan.erases(drop)) {
        buffer.drop(drop.chunk());
      }
    }
  }

  /**
   * Moves all buffered payload of the older journal segments to files or rows, and then flushes
   * RocksDB.
   */
  private void flush() {
    if (!gate.tryEnter()) {
      return;
    }
    try {
      // The payload was accepted when there was space, but other programs may have taken it since.
      space.ensureReserved();
      // The order matters. A commit buffers its payload under the lock that current() takes, so the
      // ends that are read afterwards cover everything in the older segments.
      long current = commits.current();
      Map<ChunkId, Long> ends = ends();
      flushToFiles(ends.keySet());
      flushToRows(ends);
      if (!stopping) {
        commits.flush(current);
      }
    } catch (RocksDBException | IOException | RuntimeException failed) {
      LOG.error("cannot flush the write buffer; the store accepts no more writes", failed);
      DamageMarker.write(database.store(), failed);
      commits.fail(failed);
    } catch (Error failed) {
      // No further flush would run, and all commits would wait for one.
      commits.fail(failed);
      throw failed;
    } finally {
      gate.leave();
    }
  }

  private Map<ChunkId, Long> ends() {
    Map<ChunkId, Long> ends = new LinkedHashMap<>();
    for (ChunkId each : buffer.chunks()) {
      BufferedChunk buffered = buffer.of(each);
      if (buffered != null) {
        ends.put(each, buffered.end());
      }
    }
    return ends;
  }

  private void flushToFiles(Set<ChunkId> chunks) throws RocksDBException, IOException {
    Queue<ChunkId> due = new ArrayDeque<>();
    for (ChunkId each : chunks) {
      BufferedChunk buffered = buffer.of(each);
      if (buffered != null && buffered.fullBefore(Long.MAX_VALUE) >= BLOCKS_MIN) {
        due.add(each);
      }
    }
    while (!due.isEmpty() && !stopping) {
      flushSome(due);
    }
  }

  /** Flushes one run of each of the first few chunks, and queues again those that have more. */
  private void flushSome(Queue<ChunkId> due) throws RocksDBException, IOException {
    Map<ChunkId, Run> runs = new LinkedHashMap<>();
    fileLock.writeLock().lock();
    try (ChunkFileWrites writes = files.begin()) {
      RowBatch batch = database.newBatch();
      while (!due.isEmpty() && runs.size() < CHUNKS_PER_SYNC_MAX) {
        ChunkId chunk = due.remove();
        BufferedChunk buffered = buffer.of(chunk);
        int blocks = buffered == null ? 0 : buffered.fullBefore(committedBytes(chunk));
        if (buffered != null && blocks >= BLOCKS_MIN) {
          Run run = buffered.run(Math.min(blocks, RUN_BLOCKS_MAX));
          if (!hasRoom(run)) {
            due.clear();
            break;
          }
          move(chunk, run, writes, batch);
          runs.put(chunk, run);
        }
      }
      if (!runs.isEmpty()) {
        writes.sync();
        commits.commit(batch);
        runs.forEach((chunk, run) -> Objects.requireNonNull(buffer.of(chunk)).moved(run));
      }
    } finally {
      fileLock.writeLock().unlock();
    }
    // Some may have been sealed meanwhile, and their extents cached.
    runs.keySet().forEach(extentCache::changed);
    runs.forEach(
        (chunk, run) -> {
          if (run.blocks().size() == RUN_BLOCKS_MAX) {
            due.add(chunk);
          }
        });
  }

  /** Writes the remaining payload to rows, up to these ends. */
  private void flushToRows(Map<ChunkId, Long> ends) throws RocksDBException {
    for (Map.Entry<ChunkId, Long> each : ends.entrySet()) {
      if (stopping) {
        return;
      }
      fileLock.writeLock().lock();
      try {
        flushToRows(each.getKey(), each.getValue());
        BufferedChunk buffered = buffer.of(each.getKey());
        if (buffered != null
            && (buffered.isClosed() || buffered.isScattered() || buffer.isCrowded())) {
          buffer.release(each.getKey());
        }
      } finally {
        fileLock.writeLock().unlock();
      }
    }
  }

  /** Writes a chunk's buffered payload to rows, up to this offset. It stays in the buffer too. */
  private void flushToRows(ChunkId chunk, long to) throws RocksDBException {
    BufferedChunk buffered = buffer.of(chunk);
    Scratch scratch = scratches.take();
    try {
      boolean more = buffered != null;
      while (buffered != null && more) {
        RowBatch rows = database.newBatch();
        long done =
            buffered.spill(to, row -> rows.putPayload(chunk, row.offset(), row.payload(), scratch));
        more = rows.count() > 0;
        if (more) {
          database.write(rows);
          buffered.spilled(done);
        }
      }
    } finally {
      scratches.giveBack(scratch);
    }
  }

  /** Returns the length that no seal can cut, or 0 if it cannot be read. */
  private long committedBytes(ChunkId chunk) {
    try {
      StoredReplica replica = states.replica(chunk);
      if (replica != null && replica.phase() == StoredReplica.Phase.COPYING) {
        return replica.prepared().length();
      }
      Position committed = replica == null ? null : states.positionAt(chunk, replica.committed());
      return committed == null ? 0 : committed.length();
    } catch (ReadFailed | StoreDamaged unreadable) {
      LOG.warn("cannot read the committed position of {}", chunk, unreadable);
      return 0;
    }
  }

  /** On a full disk the payload becomes rows instead, whose space was claimed when it arrived. */
  private boolean hasRoom(Run run) throws StoreFailed {
    try {
      space.claim(0, run.length());
      return true;
    } catch (StoreFull full) {
      LOG.debug("the write buffer was not flushed to chunk files: {}", full.getMessage());
      return false;
    }
  }

  /**
   * Appends a run to the chunk's file, and adds the changes that replace its rows with an extent.
   */
  private void move(ChunkId chunk, Run run, ChunkFileWrites writes, RowBatch batch)
      throws IOException {
    Extent extent = files.append(writes, chunk, run);
    byte[] key = Keys.place(chunk, run.offset());
    batch.put(ColumnFamily.BULK, key, extent.row(key));
    byte[] first = Keys.place(chunk, run.rowsFrom());
    batch.deleteRange(ColumnFamily.PIECES, first, Keys.place(chunk, run.rowsTo()));
  }

  /** Must be called before the gate is closed, because closing waits for a running flush. */
  void stop() {
    stopping = true;
    commits.stopWaiting();
  }
}
