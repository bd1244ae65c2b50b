/** The commands behind {@code ops/chaos/run}. */
@NullMarked
package io.oncefs.ops.cli.chaos;

import org.jspecify.annotations.NullMarked;
