/**
 * An in-memory chunk store with fault injection. It is the simulator's disk and the reference that
 * other stores are tested against.
 */
@NullMarked
package io.oncefs.chunk.store.memory;

import org.jspecify.annotations.NullMarked;
