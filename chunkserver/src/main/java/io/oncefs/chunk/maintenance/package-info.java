/**
 * A chunkserver's background work: registration, heartbeats, seals, copying, scrubbing and
 * deletion.
 */
@NullMarked
package io.oncefs.chunk.maintenance;

import org.jspecify.annotations.NullMarked;
