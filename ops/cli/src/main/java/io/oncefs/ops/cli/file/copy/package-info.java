/** Commands that copy data: {@code put}, {@code get}, {@code cp} and {@code append}. */
@NullMarked
package io.oncefs.ops.cli.file.copy;

import org.jspecify.annotations.NullMarked;
