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

  /** Of one chunk. Less becomes rows, until there is more. */
  private static final int BLOCKS_MIN = 4;

  /** Their runs become durable together; units that write to files wait as long. */
  private static final int CHUNKS_TOGETHER_MAX = 16;

  /** Of one extent. */
  private static final int RUN_BLOCKS_MAX = 64;

  private final Database database;
  private final CommitPipeline commits;
  private final ChunkFiles files;
  private final DiskSpace space;
  private final ReplicaStates states;
  private final ExtentCache keptExtents;
  private final WriteBuffer kept;
  private final ScratchPool scratches;
  private final CloseGate gate;

  /** Shared by units that write to chunks' files or cut them; alone, a run is gathered. */
  private final ReadWriteLock turns = new ReentrantReadWriteLock(true);

  private final ExecutorService thread = DaemonPool.of("store-gather", 1);

  private volatile boolean stopping;

  PayloadFlusher(
      OpenedDatabase opened,
      ChunkFiles files,
      DiskSpace space,
      ReplicaStates states,
      ExtentCache keptExtents,
      WriteBuffer kept,
      ScratchPool scratches,
      CloseGate gate) {
    this.database = opened.database();
    this.commits = opened.commits();
    this.files = files;
    this.space = space;
    this.states = states;
    this.keptExtents = keptExtents;
    this.kept = kept;
    this.scratches = scratches;
    this.gate = gate;
    commits.beforeTables(() -> thread.execute(this::gatherAll));
  }

  /**
   * To be held by a unit that writes to the files of chunks, or erases anything, until {@link
   * #committed} has heard of it.
   */
  Lock turn() {
    return turns.readLock();
  }

  /** Has a unit take along what is kept of the chunks whose files it writes to. */
  void sendAlong(BulkPayload bulk) {
    for (ChunkId each : bulk.chunks()) {
      BufferedChunk there = kept.of(each);
      if (there != null) {
        bulk.takeAlong(each, there.unspilled(committedBytes(each)));
      }
    }
  }

  /** The unit is durable, and readers find what it took along. */
  void committed(WriteUnit unit, UnitPlan plan, BulkPayload bulk) {
    bulk.chunks().forEach(kept::drop);
    for (Change each : unit.changes()) {
      if (each instanceof Change.Seal seal) {
        BufferedChunk there = kept.of(seal.chunk());
        if (there != null) {
          there.cut(seal.at().length());
        }
      } else if (each instanceof Change.Drop drop && plan.erases(drop)) {
        kept.drop(drop.chunk());
      }
    }
  }

  /** Sees to it that only files, rows and tables to be written are needed of older segments. */
  private void gatherAll() {
    if (!gate.tryEnter()) {
      return;
    }
    try {
      // It came when there was room, which others may have taken since.
      space.ensureReserved();
      // In this order: a unit is kept while it is committed, and commits take turns with the first
      // line. So whatever lies in a segment below that one is kept up to these ends, or is
      // elsewhere.
      long current = commits.current();
      Map<ChunkId, Long> ends = ends();
      gather(ends.keySet());
      makeRows(ends);
      if (!stopping) {
        commits.writeTables(current);
      }
    } catch (RocksDBException | IOException | RuntimeException failed) {
      LOG.error("cannot flush the write buffer; the store accepts no more writes", failed);
      DamageMarker.leave(database.store(), failed);
      commits.fail(failed);
    } catch (Error failed) {
      // Nobody would gather again, and all would wait for it.
      commits.fail(failed);
      throw failed;
    } finally {
      gate.leave();
    }
  }

  private Map<ChunkId, Long> ends() {
    Map<ChunkId, Long> ends = new LinkedHashMap<>();
    for (ChunkId each : kept.chunks()) {
      BufferedChunk there = kept.of(each);
      if (there != null) {
        ends.put(each, there.end());
      }
    }
    return ends;
  }

  private void gather(Set<ChunkId> chunks) throws RocksDBException, IOException {
    Queue<ChunkId> due = new ArrayDeque<>();
    for (ChunkId each : chunks) {
      BufferedChunk there = kept.of(each);
      if (there != null && there.fullBefore(Long.MAX_VALUE) >= BLOCKS_MIN) {
        due.add(each);
      }
    }
    while (!due.isEmpty() && !stopping) {
      gatherSome(due);
    }
  }

  /** Takes the first few, and gives back those that have more. */
  private void gatherSome(Queue<ChunkId> due) throws RocksDBException, IOException {
    Map<ChunkId, Run> runs = new LinkedHashMap<>();
    turns.writeLock().lock();
    try (ChunkFileWrites writes = files.begin()) {
      RowBatch batch = database.newBatch();
      while (!due.isEmpty() && runs.size() < CHUNKS_TOGETHER_MAX) {
        ChunkId chunk = due.remove();
        BufferedChunk there = kept.of(chunk);
        int blocks = there == null ? 0 : there.fullBefore(committedBytes(chunk));
        if (there != null && blocks >= BLOCKS_MIN) {
          Run run = there.run(Math.min(blocks, RUN_BLOCKS_MAX));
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
        runs.forEach((chunk, run) -> Objects.requireNonNull(kept.of(chunk)).moved(run));
      }
    } finally {
      turns.writeLock().unlock();
    }
    // Some may have been sealed meanwhile, and their extents kept.
    runs.keySet().forEach(keptExtents::changed);
    runs.forEach(
        (chunk, run) -> {
          if (run.blocks().size() == RUN_BLOCKS_MAX) {
            due.add(chunk);
          }
        });
  }

  /** What was not gathered, up to these ends. */
  private void makeRows(Map<ChunkId, Long> ends) throws RocksDBException {
    for (Map.Entry<ChunkId, Long> each : ends.entrySet()) {
      if (stopping) {
        return;
      }
      turns.writeLock().lock();
      try {
        makeRows(each.getKey(), each.getValue());
        BufferedChunk there = kept.of(each.getKey());
        if (there != null && (there.isClosed() || there.isScattered() || kept.isCrowded())) {
          kept.release(each.getKey());
        }
      } finally {
        turns.writeLock().unlock();
      }
    }
  }

  /** What is kept of a chunk up to this byte and is in no row yet; it stays here, too. */
  private void makeRows(ChunkId chunk, long to) throws RocksDBException {
    BufferedChunk there = kept.of(chunk);
    Scratch scratch = scratches.take();
    try {
      boolean more = there != null;
      while (there != null && more) {
        RowBatch rows = database.newBatch();
        long done =
            there.spill(to, row -> rows.putPayload(chunk, row.offset(), row.payload(), scratch));
        more = rows.count() > 0;
        if (more) {
          database.write(rows);
          there.spilled(done);
        }
      }
    } finally {
      scratches.giveBack(scratch);
    }
  }

  /** What no seal will cut; 0 if that cannot be read. */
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

  /** On a full disk payload becomes rows: for those there is room, claimed when they came. */
  private boolean hasRoom(Run found) throws StoreFailed {
    try {
      space.claim(0, found.length());
      return true;
    } catch (StoreFull full) {
      LOG.debug("the write buffer was not flushed to chunk files: {}", full.getMessage());
      return false;
    }
  }

  /** An extent takes the place of the rows, once the batch is committed. */
  private void move(ChunkId chunk, Run run, ChunkFileWrites writes, RowBatch batch)
      throws IOException {
    Extent extent = files.append(writes, chunk, run);
    byte[] place = Keys.place(chunk, run.offset());
    batch.put(ColumnFamily.BULK, place, extent.row(place));
    byte[] first = Keys.place(chunk, run.rowsFrom());
    batch.deleteRange(ColumnFamily.PIECES, first, Keys.place(chunk, run.rowsTo()));
  }

  /** To be said before the gate is shut, which waits for what is under way. */
  void stop() {
    stopping = true;
    commits.stopWaiting();
  }
}
