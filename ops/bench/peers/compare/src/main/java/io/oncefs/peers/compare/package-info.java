/** Alternates between OnceFS and each peer, and prints the ratios as a table. */
@NullMarked
package io.oncefs.peers.compare;

import org.jspecify.annotations.NullMarked;
