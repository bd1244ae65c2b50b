/** The effects that a chunk's state machine returns, and the events that they lead to. */
@NullMarked
package io.oncefs.chunk.core.effect;

import org.jspecify.annotations.NullMarked;
