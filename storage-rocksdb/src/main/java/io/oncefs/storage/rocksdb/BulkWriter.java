package io.oncefs.storage.rocksdb;

import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.chunk.store.StoreFull;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.chunk.store.UnitPlan;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.storage.rocksdb.extent.BulkPayload;
import io.oncefs.storage.rocksdb.extent.ChunkFileEnd;
import io.oncefs.storage.rocksdb.extent.ChunkFileWrites;
import io.oncefs.storage.rocksdb.extent.ChunkFiles;
import io.oncefs.storage.rocksdb.format.PayloadPart;
import io.oncefs.storage.rocksdb.format.Scratch;
import io.oncefs.storage.rocksdb.format.ScratchPool;
import io.oncefs.storage.rocksdb.journal.CommitPipeline;
import io.oncefs.storage.rocksdb.space.DiskSpace;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes {@link BulkPayload} to the chunk files. Announced batches are checksummed and written on
 * another thread, while the previous unit is being synced. Their own commit then only syncs them.
 *
 * <p>A chunk has a {@link ChunkFileEnd} from its creation or from a bulk write, until it stops
 * growing or a unit changes it in another way. So its file has no early writes while a seal cuts
 * it, or while {@link PayloadFlusher} has payload for it.
 */
final class BulkWriter {
  private static final Logger LOG = LoggerFactory.getLogger(BulkWriter.class);

  private final ChunkFiles files;
  private final DiskSpace space;
  private final CommitPipeline commits;
  private final ScratchPool scratches;
  private final CloseGate gate;
  private final Executor earlyWrites;

  /** Only the thread that commits a chunk adds or removes its entry. */
  private final Map<ChunkId, ChunkFileEnd> ends = new ConcurrentHashMap<>();

  BulkWriter(
      ChunkFiles files,
      DiskSpace space,
      CommitPipeline commits,
      ScratchPool scratches,
      CloseGate gate,
      Executor earlyWrites) {
    this.files = files;
    this.space = space;
    this.commits = commits;
    this.scratches = scratches;
    this.gate = gate;
    this.earlyWrites = earlyWrites;
  }

  /**
   * Early writes need direct I/O. The kernel may forget a failed write-back from the page cache
   * before the commit opens the file to sync it.
   */
  void announce(Change.Append append) {
    Slice payload = append.batch().payload();
    ChunkFileEnd end =
        payload.length() >= BulkPayload.BYTES_MIN && files.isDirect()
            ? ends.get(append.chunk())
            : null;
    if (end != null) {
      end.announce(new PayloadPart(append.before().length(), payload));
      schedule(end);
    }
  }

  private void schedule(ChunkFileEnd end) {
    if (end.hasAnnounced()) {
      earlyWrites.execute(() -> writeEarly(end));
    }
  }

  private void writeEarly(ChunkFileEnd end) {
    if (!gate.tryEnter()) {
      return;
    }
    Scratch scratch = scratches.take();
    try {
      if (end.writeEarly(this::tryClaim, scratch)) {
        schedule(end);
      }
    } catch (IOException | RuntimeException | Error failed) {
      LOG.error("cannot write to a chunk file; the store accepts no more writes", failed);
      commits.fail(failed);
    } finally {
      scratches.giveBack(scratch);
      gate.leave();
    }
  }

  private boolean tryClaim(long bytes) throws StoreFailed {
    try {
      space.claim(0, bytes);
      return true;
    } catch (StoreFull reportedByTheCommit) {
      return false;
    }
  }

  /** Abandons the early writes of the chunks that a unit changes without a bulk write. */
  void beforeCommit(UnitPlan plan, BulkPayload bulk) throws IOException {
    for (ChunkId each : plan.outcomes().keySet()) {
      if (!bulk.chunks().contains(each)) {
        abandon(each);
      }
    }
  }

  /**
   * Claims the space for a unit, except what its early writes have claimed. If there is none, it
   * frees theirs.
   */
  void claim(long loggedBytes, BulkPayload bulk) throws IOException {
    long unwritten = 0;
    for (ChunkId each : bulk.chunks()) {
      ChunkFileEnd end = ends.get(each);
      unwritten += Math.max(0, bulk.payloadBytes(each) - (end == null ? 0 : end.earlyBytes()));
    }
    try {
      space.claim(loggedBytes, unwritten);
    } catch (StoreFull full) {
      for (ChunkId each : bulk.chunks()) {
        abandon(each);
      }
      throw full;
    }
  }

  /** Makes a unit's bulk payload durable, and gives its extents to the encoder. */
  void write(BulkPayload bulk, UnitEncoder encoder, Scratch scratch) throws IOException {
    if (bulk.isEmpty()) {
      return;
    }
    try (ChunkFileWrites writes = files.begin()) {
      for (ChunkId each : bulk.chunks()) {
        ChunkFileEnd end =
            ends.computeIfAbsent(each, chunk -> new ChunkFileEnd(chunk, files, false));
        encoder.place(each, end.write(bulk.partsOf(each), writes, scratch));
        schedule(end);
      }
      writes.sync();
    }
  }

  /** Allows early writes for new chunks, and ends them for those that no longer grow. */
  void committed(UnitPlan plan) throws IOException {
    for (Map.Entry<ChunkId, @Nullable StoredReplica> each : plan.outcomes().entrySet()) {
      StoredReplica replica = each.getValue();
      if (replica == null || !replica.phase().grows()) {
        abandon(each.getKey());
      } else if (replica.prepared().length() == 0) {
        ends.put(each.getKey(), new ChunkFileEnd(each.getKey(), files, true));
      }
    }
  }

  private void abandon(ChunkId chunk) throws IOException {
    ChunkFileEnd end = ends.remove(chunk);
    if (end != null) {
      end.abandon();
    }
  }
}
