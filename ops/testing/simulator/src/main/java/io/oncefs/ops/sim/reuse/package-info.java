/** Simulates producers that reuse their names and sequences, also in reinstated files. */
@NullMarked
package io.oncefs.ops.sim.reuse;

import org.jspecify.annotations.NullMarked;
