/** Load loops, latency histograms, process statistics and result rows for the benchmarks. */
@NullMarked
package io.oncefs.ops.bench.measure;

import org.jspecify.annotations.NullMarked;
