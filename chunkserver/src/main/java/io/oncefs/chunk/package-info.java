/**
 * Assembles a chunkserver: the node that both production and the simulator run, and its production
 * wiring.
 */
@NullMarked
package io.oncefs.chunk;

import org.jspecify.annotations.NullMarked;
