/** The writer table in memory: the state that detects duplicate appends. */
@NullMarked
package io.oncefs.chunk.core.writers;

import org.jspecify.annotations.NullMarked;
