package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.ChunkCore;

/** A shard's entry for one chunk's core. */
final class ChunkSlot {
  private final ChunkCore core;

  /** Whether the unit being built has something to do with it. */
  private boolean touched;

  /** Whether it heard anything since its core could last do what follows from that. */
  private boolean stirred;

  ChunkSlot(ChunkCore core) {
    this.core = core;
  }

  ChunkCore core() {
    return core;
  }

  /** Marks it; returns whether it was not marked before. */
  boolean touch() {
    boolean first = !touched;
    touched = true;
    return first;
  }

  boolean isTouched() {
    return touched;
  }

  void untouch() {
    touched = false;
    stirred = false;
  }

  /** The same for what it heard. */
  boolean stir() {
    boolean first = !stirred;
    stirred = true;
    return first;
  }

  void settle() {
    stirred = false;
  }
}
