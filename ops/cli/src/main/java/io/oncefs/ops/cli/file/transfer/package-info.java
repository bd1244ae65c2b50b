/** Moves bytes between local files and OnceFS for {@code put}, {@code get} and {@code append}. */
@NullMarked
package io.oncefs.ops.cli.file.transfer;

import org.jspecify.annotations.NullMarked;
