package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.ChunkCore;

/** A shard's entry for one chunk's core. */
final class ChunkSlot {
  private final ChunkCore core;

  /** Whether the chunk takes part in the write unit being built. */
  private boolean touched;

  /** Whether the core has had an event since its last {@code endOfDrain}. */
  private boolean dirty;

  ChunkSlot(ChunkCore core) {
    this.core = core;
  }

  ChunkCore core() {
    return core;
  }

  /** Marks the slot as part of the unit being built. Returns false if it already was. */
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
    dirty = false;
  }

  /** Marks the slot as dirty. Returns false if it already was. */
  boolean markDirty() {
    boolean first = !dirty;
    dirty = true;
    return first;
  }

  void clearDirty() {
    dirty = false;
  }
}
