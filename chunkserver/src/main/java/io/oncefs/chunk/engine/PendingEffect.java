package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.effect.Effect;

/** An effect of a core that is not for the disk or the core itself. */
record PendingEffect(ChunkSlot cell, Effect effect) {}
