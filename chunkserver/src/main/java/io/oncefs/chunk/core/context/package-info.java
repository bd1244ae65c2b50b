/** The settings, limits and server state that all chunk state machines read. */
@NullMarked
package io.oncefs.chunk.core.context;

import org.jspecify.annotations.NullMarked;
