package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.effect.Effect;

/** A core's effect that is neither a write nor an event for the core itself. */
record PendingEffect(ChunkSlot slot, Effect effect) {}
