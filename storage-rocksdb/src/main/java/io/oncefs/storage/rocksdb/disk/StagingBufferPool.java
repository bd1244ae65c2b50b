package io.oncefs.storage.rocksdb.disk;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Pools the buffers of {@link DirectFile#newStaging}. The first is allocated at start, because slow
 * clients may hold all direct memory later.
 */
public final class StagingBufferPool {
  private final Deque<ByteBuffer> idle = new ConcurrentLinkedDeque<>();

  public StagingBufferPool() {
    idle.add(DirectFile.newStaging());
  }

  public ByteBuffer take() {
    ByteBuffer pooled = idle.pollFirst();
    return pooled != null ? pooled : DirectFile.newStaging();
  }

  public void giveBack(ByteBuffer staging) {
    idle.addFirst(staging);
  }
}
