/** Tiers, erasure codes, and the images of chunks in them. */
@NullMarked
package io.oncefs.protocol.tier;

import org.jspecify.annotations.NullMarked;
