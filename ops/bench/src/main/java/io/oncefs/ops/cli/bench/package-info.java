/** The {@code bench} commands: benchmarks and exactly-once checks of a cluster. */
@NullMarked
package io.oncefs.ops.cli.bench;

import org.jspecify.annotations.NullMarked;
