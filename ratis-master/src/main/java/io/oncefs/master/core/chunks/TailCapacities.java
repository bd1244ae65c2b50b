package io.oncefs.master.core.chunks;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Quota;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the capacity of a file's next tail, which is also what quotas charge for it.
 *
 * <p>That is the file's chunk size, except under a byte quota from feature level 4 on. There a file
 * starts with a small chunk, and each chunk that it fills is followed by a larger one. Chunks
 * shrink again as the quota runs out.
 */
public final class TailCapacities {
  /** A quiet file takes this fraction of the free quota, so that thousands of them fit. */
  private static final int QUIET_SHARE = 4_096;

  /** A tail has room for this multiple of the bytes in the chunk before it. */
  private static final int GROWTH_FACTOR = 4;

  private final RowSource rows;
  private final PropertyIndex properties;

  public TailCapacities(RowSource rows) {
    this.rows = rows;
    this.properties = new PropertyIndex(rows);
  }

  /** Whether the file's tails can be smaller than its chunk size. */
  public boolean isLimited(FileRow file) {
    return freeBytes(file) != Quota.UNLIMITED;
  }

  /**
   * Returns the capacity of the next tail of a file whose last chunk is sealed.
   *
   * @param recordBytes the size of a record that the tail must be able to hold; 0 if none is known
   */
  public long next(FileRow file, int recordBytes) {
    long free = freeBytes(file);
    if (free == Quota.UNLIMITED) {
      return file.options().chunkBytes();
    }
    long wanted =
        Math.max(Math.max(free / QUIET_SHARE, GROWTH_FACTOR * lastChunkBytes(file)), recordBytes);
    // The free quota covers the overflow too. Rounding up lets a record of that very size fit.
    long affordable = (free - 1) / Limits.CHUNK_OVERFLOW_FACTOR + 1;
    return Math.min(
        file.options().chunkBytes(),
        Math.max(Limits.CHUNK_BYTES_MIN, Math.min(wanted, affordable)));
  }

  /**
   * Says why the file may not get a tail for the record: it is in a mirror, or a quota has no room.
   * Returns null if it may.
   */
  public @Nullable Refused refusal(FileRow file, int recordBytes) {
    Refused mirrored = new MirrorIndex(rows).refusalToGrow(file);
    return mirrored != null
        ? mirrored
        : properties.refusalToGrow(file, Math.max(next(file, recordBytes), recordBytes));
  }

  private long freeBytes(FileRow file) {
    return Counters.level(rows).includes(FeatureLevel.V4)
        ? properties.freeBytes(file)
        : Quota.UNLIMITED;
  }

  private long lastChunkBytes(FileRow file) {
    ChunkId last = file.lastChunk();
    ChunkRow row = last == null ? null : rows.rows(ChunkTables.CHUNKS).get(last);
    return row == null ? 0 : row.sealedLength();
  }
}
