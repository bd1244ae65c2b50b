package io.oncefs.storage.rocksdb.disk;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Buffers of {@link DirectFile#newStaging}, as many as have written to files of chunks at once. The
 * first is there from the start: later, slow clients may hold all the memory that it is made of.
 */
public final class StagingBufferPool {
  private final Deque<ByteBuffer> idle = new ConcurrentLinkedDeque<>();

  public StagingBufferPool() {
    idle.add(DirectFile.newStaging());
  }

  public ByteBuffer take() {
    ByteBuffer kept = idle.pollFirst();
    return kept != null ? kept : DirectFile.newStaging();
  }

  public void giveBack(ByteBuffer staging) {
    idle.addFirst(staging);
  }
}
