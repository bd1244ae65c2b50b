/** Writes the images of sealed chunks to the buckets of tiers, and serves reads from them. */
@NullMarked
package io.oncefs.chunk.tier;

import org.jspecify.annotations.NullMarked;
