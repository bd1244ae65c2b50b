package io.oncefs.storage.rocksdb.buffer;

import io.oncefs.storage.rocksdb.format.Pieces;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;

/** Memory in blocks of 16 KiB, from outside Java's heap. Made as it is needed, and kept. */
final class BlockPool {
  static final int BLOCK_BYTES = Pieces.BYTES_MAX;

  private static final int SLAB_BLOCKS = 64;

  private final int blocksMax;
  private final Deque<ByteBuffer> free = new ArrayDeque<>();
  private int made;

  BlockPool(long bytesMax) {
    this.blocksMax = (int) (bytesMax / BLOCK_BYTES);
  }

  /** Adds so many blocks, or none if there are not as many: then false. */
  synchronized boolean take(int count, Collection<ByteBuffer> to) {
    while (free.size() < count) {
      int more = Math.min(SLAB_BLOCKS, blocksMax - made);
      if (more <= 0) {
        return false;
      }
      ByteBuffer slab;
      try {
        slab = ByteBuffer.allocateDirect(more * BLOCK_BYTES);
      } catch (OutOfMemoryError takenByOthers) {
        return false;
      }
      for (int i = 0; i < more; i++) {
        free.push(slab.slice(i * BLOCK_BYTES, BLOCK_BYTES));
      }
      made += more;
    }
    for (int i = 0; i < count; i++) {
      to.add(free.pop());
    }
    return true;
  }

  synchronized void giveBack(Collection<ByteBuffer> blocks) {
    blocks.forEach(free::push);
  }

  synchronized long usedBytes() {
    return (long) (made - free.size()) * BLOCK_BYTES;
  }

  synchronized boolean isHalfUsed() {
    return 2 * (made - free.size()) > blocksMax;
  }
}
