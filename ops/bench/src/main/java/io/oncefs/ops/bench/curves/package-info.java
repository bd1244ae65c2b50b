/** Plots benchmark results against the size of the cluster or its data. */
@NullMarked
package io.oncefs.ops.bench.curves;

import org.jspecify.annotations.NullMarked;
