/** Apache BookKeeper as a peer. */
@NullMarked
package io.oncefs.peers.bookkeeper;

import org.jspecify.annotations.NullMarked;
