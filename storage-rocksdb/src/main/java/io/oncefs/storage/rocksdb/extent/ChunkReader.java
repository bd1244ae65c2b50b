package io.oncefs.storage.rocksdb.extent;

import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.protocol.FileRun;
import io.oncefs.storage.rocksdb.buffer.WriteBuffer;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.database.ReplicaRows;
import io.oncefs.storage.rocksdb.disk.ReadErrors;
import io.oncefs.storage.rocksdb.format.Scratch;
import io.oncefs.storage.rocksdb.format.ScratchPool;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/** Reads a chunk's bytes from the write buffer, the rows or its file. */
public final class ChunkReader {
  private static final int IN_BULK_MAX = 65_536;

  private final Database database;
  private final ChunkFiles files;
  private final WriteBuffer buffer;
  private final ReplicaRows rows;
  private final ExtentCache extentCache;
  private final ScratchPool scratches;

  /**
   * The chunks whose bytes were last found in their file. It is only a hint where to look first.
   */
  private final Set<ChunkId> inBulk = ConcurrentHashMap.newKeySet();

  public ChunkReader(
      Database database,
      ChunkFiles files,
      WriteBuffer buffer,
      ReplicaRows rows,
      ExtentCache extentCache,
      ScratchPool scratches) {
    this.database = database;
    this.files = files;
    this.buffer = buffer;
    this.rows = rows;
    this.extentCache = extentCache;
    this.scratches = scratches;
  }

  /**
   * Reads at most {@code max} bytes from an offset.
   *
   * @param limit the end of the readable range. A replica that reaches it but has no bytes at the
   *     offset is damaged.
   */
  public Slice read(ChunkId chunk, long offset, long limit, int max)
      throws ReadFailed, StoreDamaged {
    int wanted = (int) Math.min(max, limit - offset);
    try {
      Slice bytes = tryRead(chunk, offset, wanted, inBulk.contains(chunk), extentCache);
      if (bytes.length() == 0 && reaches(chunk, limit)) {
        // Retry, because the replica may have been dropped and copied again. Its rows may also have
        // moved to the file between the two lookups, so look at the rows first now.
        bytes = tryRead(chunk, offset, wanted, false, null);
        if (bytes.length() == 0 && reaches(chunk, limit)) {
          throw new StoreDamaged(chunk, offset, "bytes are missing", null);
        }
      }
      return bytes;
    } catch (RocksDBException unreadable) {
      throw ReadErrors.damage(chunk, offset, "its bytes cannot be read", unreadable);
    }
  }

  /** Returns an empty slice if the replica is too short or its bytes are missing. */
  private Slice tryRead(
      ChunkId chunk, long offset, int wanted, boolean bulkFirst, @Nullable ExtentCache known)
      throws ReadFailed, StoreDamaged, RocksDBException {
    Scratch scratch = scratches.take();
    try (PieceReader reader =
        new PieceReader(
            database, files, buffer, known, chunk, offset, wanted, bulkFirst, scratch)) {
      Slice bytes = reader.read();
      if (reader.endedInBulk() != bulkFirst) {
        updateHint(chunk, reader.endedInBulk());
      }
      return bytes;
    } finally {
      scratches.giveBack(scratch);
    }
  }

  private void updateHint(ChunkId chunk, boolean bulk) {
    if (!bulk) {
      inBulk.remove(chunk);
    } else {
      if (inBulk.size() >= IN_BULK_MAX) {
        inBulk.clear();
      }
      inBulk.add(chunk);
    }
  }

  private boolean reaches(ChunkId chunk, long limit) throws ReadFailed, StoreDamaged {
    // Read the rows, because the cached state is updated after them.
    StoredReplica replica = rows.replica(chunk);
    return replica != null && replica.prepared().length() >= limit;
  }

  /**
   * Returns a file region with at most {@code max} bytes, or null if they are not known to be in
   * the chunk's file.
   */
  public @Nullable FileRun lend(ChunkId chunk, long offset, long limit, int max) {
    if (offset >= limit || !inBulk.contains(chunk)) {
      return null;
    }
    int wanted = (int) Math.min(max, limit - offset);
    Scratch scratch = scratches.take();
    try {
      ChunkExtents known = extentCache.of(chunk);
      if (known != null) {
        return ZeroCopyReader.lend(
            files, new CachedExtentCursor(known), chunk, offset, wanted, scratch);
      }
      try (StoredExtentCursor rowsOfChunk =
          new StoredExtentCursor(database, chunk, database.reads())) {
        return ZeroCopyReader.lend(files, rowsOfChunk, chunk, offset, wanted, scratch);
      }
    } catch (RocksDBException | IOException unreadable) {
      // The ordinary read path reports the error.
      return null;
    } finally {
      scratches.giveBack(scratch);
    }
  }
}
