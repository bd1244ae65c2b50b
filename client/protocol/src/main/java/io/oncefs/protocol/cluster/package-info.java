/** The cluster's feature level, and the state of its chunkservers. */
@NullMarked
package io.oncefs.protocol.cluster;

import org.jspecify.annotations.NullMarked;
