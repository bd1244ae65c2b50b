/** The registry of chunkservers, with the identity, address and generation of each. */
@NullMarked
package io.oncefs.master.core.servers;

import org.jspecify.annotations.NullMarked;
