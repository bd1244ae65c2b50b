/** What the workloads that run only when they are named have in common. */
@NullMarked
package io.oncefs.ops.sim.actor;

import org.jspecify.annotations.NullMarked;
