/** Commands that inspect and verify chunks and their replicas: {@code chunk} and {@code fsck}. */
@NullMarked
package io.oncefs.ops.cli.chunk;

import org.jspecify.annotations.NullMarked;
