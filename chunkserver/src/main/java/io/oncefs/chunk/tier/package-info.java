/**
 * Writes the images of sealed chunks to the buckets of tiers, and serves reads from them.
 *
 * <p>The coder is plain Java. Coding is limited to far less than its speed, so ISA-L would add a
 * native library and a second path for little gain.
 */
@NullMarked
package io.oncefs.chunk.tier;

import org.jspecify.annotations.NullMarked;
