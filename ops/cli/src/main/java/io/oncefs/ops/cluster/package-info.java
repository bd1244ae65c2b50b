/** Starts, finds and probes the servers of a cluster on this machine. */
@NullMarked
package io.oncefs.ops.cluster;

import org.jspecify.annotations.NullMarked;
