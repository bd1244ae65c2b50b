package io.oncefs.storage.rocksdb;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Buffers of {@link DirectFile#newStaging}, as many as have written to files of chunks at once. The
 * first is there from the start: later, slow clients may hold all the memory that it is made of.
 */
final class Stagings {
  private final Deque<ByteBuffer> idle = new ConcurrentLinkedDeque<>();

  Stagings() {
    idle.add(DirectFile.newStaging());
  }

  ByteBuffer take() {
    ByteBuffer kept = idle.pollFirst();
    return kept != null ? kept : DirectFile.newStaging();
  }

  void giveBack(ByteBuffer staging) {
    idle.addFirst(staging);
  }
}
