/**
 * The coordinator of the two-phase commit: admits appends, batches them, collects votes and asks
 * for the seal.
 */
@NullMarked
package io.oncefs.chunk.core.primary;

import org.jspecify.annotations.NullMarked;
