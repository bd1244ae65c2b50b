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
  private final WriteBuffer kept;
  private final ReplicaRows rows;
  private final ExtentCache keptExtents;
  private final ScratchPool scratches;

  /** Chunks whose bytes were last found in the family "bulk": a guess where to look first. */
  private final Set<ChunkId> inBulk = ConcurrentHashMap.newKeySet();

  public ChunkReader(
      Database database,
      ChunkFiles files,
      WriteBuffer kept,
      ReplicaRows rows,
      ExtentCache keptExtents,
      ScratchPool scratches) {
    this.database = database;
    this.files = files;
    this.kept = kept;
    this.rows = rows;
    this.keptExtents = keptExtents;
    this.scratches = scratches;
  }

  /**
   * At most so many bytes from an offset on.
   *
   * @param limit of the chunk's bytes, those up to here are asked for: one that reaches so far and
   *     has none of them is damaged
   */
  public Slice read(ChunkId chunk, long offset, long limit, int max)
      throws ReadFailed, StoreDamaged {
    int wanted = (int) Math.min(max, limit - offset);
    try {
      Slice bytes = look(chunk, offset, wanted, inBulk.contains(chunk), keptExtents);
      if (bytes.length() == 0 && reaches(chunk, limit)) {
        // Once more: it may have been dropped, and have come back since; or been gathered between
        // the look at the extents and the one at the pieces, which is why these come first now.
        bytes = look(chunk, offset, wanted, false, null);
        if (bytes.length() == 0 && reaches(chunk, limit)) {
          throw new StoreDamaged(chunk, offset, "bytes are missing", null);
        }
      }
      return bytes;
    } catch (RocksDBException unreadable) {
      throw ReadErrors.damage(chunk, offset, "its bytes cannot be read", unreadable);
    }
  }

  /** Nothing if the replica does not reach that far (any more), or bytes of it are lost. */
  private Slice look(
      ChunkId chunk, long offset, int wanted, boolean bulkFirst, @Nullable ExtentCache known)
      throws ReadFailed, StoreDamaged, RocksDBException {
    Scratch scratch = scratches.take();
    try (PieceReader reader =
        new PieceReader(database, files, kept, known, chunk, offset, wanted, bulkFirst, scratch)) {
      Slice bytes = reader.read();
      if (reader.endedInBulk() != bulkFirst) {
        lookFirst(chunk, reader.endedInBulk());
      }
      return bytes;
    } finally {
      scratches.giveBack(scratch);
    }
  }

  private void lookFirst(ChunkId chunk, boolean bulk) {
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
    // As the rows say: what is kept in memory of a replica goes after them.
    StoredReplica replica = rows.replica(chunk);
    return replica != null && replica.prepared().length() >= limit;
  }

  /** Where at most so many bytes lie in one file; null if that takes a search. */
  public @Nullable FileRun lend(ChunkId chunk, long offset, long limit, int max) {
    if (offset >= limit || !inBulk.contains(chunk)) {
      return null;
    }
    int wanted = (int) Math.min(max, limit - offset);
    Scratch scratch = scratches.take();
    try {
      ChunkExtents known = keptExtents.of(chunk);
      if (known != null) {
        return ZeroCopyReader.lend(
            files, new CachedExtentCursor(known), chunk, offset, wanted, scratch);
      }
      try (StoredExtentCursor rowsOfChunk =
          new StoredExtentCursor(database, chunk, database.reads())) {
        return ZeroCopyReader.lend(files, rowsOfChunk, chunk, offset, wanted, scratch);
      }
    } catch (RocksDBException | IOException unreadable) {
      // Who reads them the other way finds out what is wrong.
      return null;
    } finally {
      scratches.giveBack(scratch);
    }
  }
}
