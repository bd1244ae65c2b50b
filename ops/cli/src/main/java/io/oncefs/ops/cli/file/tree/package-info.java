/** Copies directory trees in parallel for {@code put}, {@code get} and {@code cp}. */
@NullMarked
package io.oncefs.ops.cli.file.tree;

import org.jspecify.annotations.NullMarked;
