/** Writes large master and chunkserver states in bulk, with the product's own code. */
@NullMarked
package io.oncefs.ops.bench.prepared;

import org.jspecify.annotations.NullMarked;
