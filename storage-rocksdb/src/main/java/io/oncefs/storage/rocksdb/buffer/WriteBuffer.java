package io.oncefs.storage.rocksdb.buffer;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the payload of small appends for readers, while it is durable only in the journal. {@code
 * PayloadFlusher} moves it to chunk files or rows before the journal segment is reused, unless a
 * large append has taken it along.
 *
 * <p>When memory runs out, a chunk's further payload goes straight to rows until its buffer is
 * empty. Thread-safe, with one writer per chunk at a time.
 */
public final class WriteBuffer {
  private final BlockPool pool;
  private final Map<ChunkId, BufferedChunk> chunks = new ConcurrentHashMap<>();

  public WriteBuffer(long bytesMax) {
    this.pool = new BlockPool(bytesMax);
  }

  /**
   * Keeps what begins at this offset of the chunk.
   *
   * @return false if it has to go into rows
   */
  public boolean add(ChunkId chunk, long offset, Slice payload) {
    boolean[] kept = new boolean[1];
    // At once with a release, after which nobody looks at that one any more.
    chunks.compute(
        chunk,
        (id, there) -> {
          BufferedChunk growing = there == null ? new BufferedChunk(id, offset, pool) : there;
          kept[0] = growing.add(offset, payload);
          return growing.isEmpty() ? null : growing;
        });
    return kept[0];
  }

  /** What it has of a chunk; null if nothing. */
  public @Nullable BufferedChunk of(ChunkId chunk) {
    return chunks.get(chunk);
  }

  /** Those of which it has anything. */
  public List<ChunkId> chunks() {
    return List.copyOf(chunks.keySet());
  }

  /** Forgets a chunk, if RocksDB has all of what is kept of it. */
  public void release(ChunkId chunk) {
    chunks.computeIfPresent(chunk, (id, there) -> there.release() ? null : there);
  }

  /** Forgets a chunk that is not there any more, or whose file and rows have all of it. */
  public void drop(ChunkId chunk) {
    BufferedChunk gone = chunks.remove(chunk);
    if (gone != null) {
      gone.drop();
    }
  }

  /** Whether those that grow slowly take the memory of others. */
  public boolean isCrowded() {
    return pool.isHalfUsed();
  }

  /** What is here will need room in tables or files. */
  public long bytes() {
    return pool.usedBytes();
  }
}
