/** Runs a master or a chunkserver together with its admin HTTP and logging. */
@NullMarked
package io.oncefs.ops.daemon;

import org.jspecify.annotations.NullMarked;
