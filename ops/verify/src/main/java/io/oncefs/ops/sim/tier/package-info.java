/** The workload that moves chunks to a faulty object store and back, across a metadata restore. */
@NullMarked
package io.oncefs.ops.sim.tier;

import org.jspecify.annotations.NullMarked;
