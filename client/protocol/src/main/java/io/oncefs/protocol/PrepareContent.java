package io.oncefs.protocol;

import io.oncefs.common.Position;

/**
 * The content of one LSN. Batch 0 is a {@link FirstBatch}, and every later one is a {@link Batch}.
 */
public sealed interface PrepareContent permits FirstBatch, Batch {
  /** Returns the chunk's position once this has been added at {@code before}. */
  Position after(Position before);
}
