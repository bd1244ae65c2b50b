package io.oncefs.client.core;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.RecordedResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches where one writer's idempotency records are in the chunks of a file. Sequences increase
 * with the offset, so a chunk's lowest sequence tells whether an older chunk must be searched.
 * Looking up many old sequences in order therefore costs one request per chunk and one per page.
 */
public final class RecordIndex {
  /** The lowest sequence of a chunk that has no record of the writer. */
  public static final long NO_RECORDS = Long.MAX_VALUE;

  private final Map<ChunkId, Long> lowest = new HashMap<>();
  private @Nullable ChunkId pageChunk;
  private long pageFrom;
  private long pageThrough;
  private long pageNextLsn;
  private NavigableMap<Long, RecordedResult> page = new TreeMap<>();

  /**
   * Returns the chunk's lowest sequence, {@link #NO_RECORDS} if it has none, or null if that is
   * unknown.
   */
  public @Nullable Long lowest(ChunkId chunk) {
    return lowest.get(chunk);
  }

  /**
   * Caches the chunk's lowest sequence. The value must be final, so an open chunk must not be
   * cached as having no records.
   */
  public void putLowest(ChunkId chunk, long sequence) {
    lowest.put(chunk, sequence);
  }

  /**
   * Replaces the cached page. It must hold all results of the chunk from {@code fromSequence} up to
   * its last entry.
   *
   * @param nextLsn the LSN at which the search for further results continues
   */
  public void putPage(
      ChunkId chunk, long fromSequence, List<RecordedResult> results, long nextLsn) {
    pageChunk = chunk;
    pageNextLsn = nextLsn;
    pageFrom = fromSequence;
    page = new TreeMap<>();
    results.forEach(each -> page.put(each.sequence(), each));
    // A page proves nothing beyond its last entry, because an open chunk grows.
    pageThrough = page.isEmpty() ? fromSequence - 1 : page.lastKey();
  }

  /** Whether the cached page shows if the sequence is recorded in the chunk. */
  public boolean covers(ChunkId chunk, long sequence) {
    return chunk.equals(pageChunk) && sequence >= pageFrom && sequence <= pageThrough;
  }

  /**
   * Returns the LSN at which to start searching the chunk for a sequence, or 0 if it is unknown.
   */
  public long nextLsn(ChunkId chunk, long sequence) {
    return chunk.equals(pageChunk) && sequence > pageThrough && sequence >= pageFrom
        ? pageNextLsn
        : 0;
  }

  /** Returns the sequence's result from the cached page, or null if the page does not have it. */
  public @Nullable RecordedResult find(long sequence) {
    return page.get(sequence);
  }

  /**
   * Returns the lowest sequence of the cached page at or above this one, or {@link #NO_RECORDS}.
   */
  public long ceiling(long sequence) {
    return Objects.requireNonNullElse(page.ceilingKey(sequence), NO_RECORDS);
  }
}
