package io.oncefs.client.session.write;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.MasterReply;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the extents that the writers of a file have appended, from some offset downwards, for
 * one search.
 *
 * <p>Their chunk ids usually ascend with the offset. But a concat of the file's own clone puts an
 * old chunk back, perhaps after a newer one. Only an extent that was never cut or brought back is
 * known to be newer than all below it.
 */
final class OwnExtents {

  /** The answer of {@link #unlistedBelow} if no further extent is needed. */
  static final long LISTED = -1;

  private final NavigableMap<ChunkId, ChunkInfo> byChunk = new TreeMap<>();
  private FileLayout layout = FileLayout.endingWith(null);
  private long listedFrom = Long.MAX_VALUE;

  /**
   * Returns the offset before which another extent must be listed to answer {@link #before}.
   *
   * @param end where the successor of the freed chunk starts
   */
  long unlistedBelow(ChunkId freed, long end) {
    boolean known =
        listedFrom == LISTED
            || inherited(freed) != null
            || byChunk.headMap(freed, false).values().stream().anyMatch(this::isUncut);
    return known ? LISTED : Math.min(end, listedFrom);
  }

  /** Adds the answer to a request for the extent that ends at or after an offset. */
  void add(FileId file, long offset, MasterReply.Chunks answer) {
    layout = answer.layoutOrPlain();
    ChunkInfo extent =
        answer.chunks().stream().filter(each -> each.start() < offset).findFirst().orElse(null);
    listedFrom = extent == null ? LISTED : extent.start();
    if (extent != null && (extent.wasAppendedTo(file) || layout.isInherited(extent))) {
      byChunk.put(extent.description().chunk(), extent);
    }
  }

  /** Whether an extent still ends where its chunk does. */
  boolean isUncut(ChunkInfo extent) {
    Position sealedAt = extent.sealedAt();
    return extent.extent() == null
        || (layout.isInherited(extent)
            && sealedAt != null
            && extent.end() == extent.description().start() + sealedAt.length());
  }

  /**
   * Returns the extent of a chunk that the file has inherited, or null if it has no such extent.
   */
  @Nullable ChunkInfo inherited(ChunkId chunk) {
    ChunkInfo extent = byChunk.get(chunk);
    return extent != null && layout.isInherited(extent) ? extent : null;
  }

  /** Returns the newest extent whose chunk is older than a freed one, or null if there is none. */
  @Nullable ChunkInfo before(ChunkId freed) {
    Map.Entry<ChunkId, ChunkInfo> newest = byChunk.lowerEntry(freed);
    return newest == null ? null : newest.getValue();
  }

  /** Returns the file's layout as of the last answer. */
  FileLayout layout() {
    return layout;
  }
}
