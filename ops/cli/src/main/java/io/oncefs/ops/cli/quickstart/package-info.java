/**
 * The {@code quickstart} command, which runs a cluster in one process and demonstrates its
 * guarantees.
 */
@NullMarked
package io.oncefs.ops.cli.quickstart;

import org.jspecify.annotations.NullMarked;
