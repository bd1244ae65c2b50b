package io.oncefs.master.core.chunks;

import io.oncefs.master.core.chunks.ChunkTables.ExtentKey;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ChunkSpan;

/** One entry in a file's list of extents, together with its chunk. */
public record FileExtent(ExtentKey place, ChunkSpan span, ChunkRow chunk) {
  public long start() {
    return place.start();
  }

  /** Returns the file offset after its last byte; for an open chunk, its start. */
  public long end() {
    return start() + (span.equals(ChunkSpan.WHOLE) ? chunk.sealedLength() : span.length());
  }

  /** Returns whether it is sealed and lies entirely before the offset. */
  public boolean isBefore(long offset) {
    return !chunk.isOpen() && start() < offset && end() <= offset;
  }
}
