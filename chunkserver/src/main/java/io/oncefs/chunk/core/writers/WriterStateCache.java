package io.oncefs.chunk.core.writers;

import io.oncefs.chunk.store.Change;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.WriterTable;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Caches the writer tables of recently written replicas, and updates them as batches arrive. A new
 * tail waits for its predecessor's table, and computing that from the store takes time in
 * proportion to the records.
 *
 * <p>It returns what the store would, or nothing. Not thread-safe.
 */
public final class WriterStateCache {
  /** Of memory, about, beside the table and the records that wait. */
  private static final long CHUNK_BYTES = 400;

  private static final long BATCH_BYTES = 200;
  private static final long RECORD_BYTES = 100;

  private final long bytesMax;

  /** The one that changed last is the last. */
  private final Map<ChunkId, Running> chunks = new LinkedHashMap<>();

  private long bytes;

  /**
   * @param bytesMax of memory for all; a chunk that takes more than half of it is not kept
   */
  public WriterStateCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** A batch without its payload. */
  private record Unfolded(long lsn, List<IdempotencyRecord> records, Position after) {
    long memoryBytes() {
      long bytes = BATCH_BYTES;
      for (IdempotencyRecord each : records) {
        bytes += RECORD_BYTES + each.writer().bytes();
      }
      return bytes;
    }
  }

  /** One chunk. What may still be cut off is not folded in: that cannot be undone. */
  private static final class Running {
    final WriterState fold;
    final Queue<Unfolded> uncommitted = new ArrayDeque<>(2);
    Position folded;
    long uncommittedBytes;

    Running(Change.Create create) {
      this.fold = WriterState.of(create.first().writers());
      this.folded = create.after();
    }

    void add(Change.Append append) {
      Unfolded batch =
          new Unfolded(append.before().lsn(), append.batch().records(), append.after());
      uncommitted.add(batch);
      uncommittedBytes += batch.memoryBytes();
    }

    /** False if the records contradict each other. */
    boolean foldBelow(ChunkId chunk, long lsn) {
      while (!uncommitted.isEmpty() && folded.lsn() < lsn) {
        Unfolded batch = uncommitted.remove();
        uncommittedBytes -= batch.memoryBytes();
        folded = batch.after();
        if (!fold.foldAll(chunk, batch.lsn(), batch.records())) {
          return false;
        }
      }
      return true;
    }

    long memoryBytes() {
      return CHUNK_BYTES + fold.memoryBytes() + uncommittedBytes;
    }
  }

  /** To be told of every change, in the order in which the store has made them. */
  public void stored(Change change) {
    if (change instanceof Change.Append append) {
      Running running = take(append.chunk());
      if (running != null) {
        running.add(append);
        keepFolded(append.chunk(), running, append.committed());
      }
    } else if (change instanceof Change.Create create) {
      if (fits(WriterState.memoryBytes(create.first().writers()))) {
        keep(create.first().chunk().chunk(), new Running(create));
      }
    } else if (change instanceof Change.Seal seal) {
      Running running = take(seal.chunk());
      if (running != null) {
        keepFolded(seal.chunk(), running, seal.at().lsn());
      }
    } else if (change instanceof Change.Drop drop) {
      take(drop.chunk());
    }
  }

  /**
   * The table as of where the chunk is sealed; null if it has to be folded from the store.
   *
   * @param heldNanos see {@link WriterState#tableHeldFor}
   */
  public @Nullable WriterTable tableAt(ChunkId chunk, Position sealedAt, long heldNanos) {
    Running running = chunks.get(chunk);
    return running != null && running.folded.equals(sealedAt)
        ? running.fold.tableHeldFor(heldNanos)
        : null;
  }

  /** About what all of it takes. */
  long memoryBytes() {
    return bytes;
  }

  private boolean fits(long chunkBytes) {
    return chunkBytes <= bytesMax / 2;
  }

  private @Nullable Running take(ChunkId chunk) {
    Running running = chunks.remove(chunk);
    bytes -= running == null ? 0 : running.memoryBytes();
    return running;
  }

  private void keepFolded(ChunkId chunk, Running running, long committed) {
    if (running.foldBelow(chunk, committed) && fits(running.memoryBytes())) {
      keep(chunk, running);
    }
  }

  private void keep(ChunkId chunk, Running running) {
    chunks.put(chunk, running);
    bytes += running.memoryBytes();
    for (Iterator<Running> oldest = chunks.values().iterator(); bytes > bytesMax; oldest.remove()) {
      bytes -= oldest.next().memoryBytes();
    }
  }
}
