/**
 * The participant in the two-phase commit: stores prepares, votes, and carries out fences and
 * seals.
 */
@NullMarked
package io.oncefs.chunk.core.replica;

import org.jspecify.annotations.NullMarked;
