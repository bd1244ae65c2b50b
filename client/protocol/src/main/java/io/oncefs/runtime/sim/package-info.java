/**
 * Implements {@code runtime} on one seeded event queue with virtual time, so that a run repeats
 * exactly.
 */
@NullMarked
package io.oncefs.runtime.sim;

import org.jspecify.annotations.NullMarked;
