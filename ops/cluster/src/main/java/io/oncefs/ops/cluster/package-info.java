/**
 * Starts, finds and probes the servers of a cluster on this machine.
 *
 * <p>The cluster id is random. If it followed from the name, a cluster that was created again would
 * accept the old chunkservers, whose chunk ids mean something else.
 *
 * <p>A server takes three consecutive ports. One list of addresses then serves clients,
 * chunkservers, Raft and operators.
 *
 * <p>No master starts until all master directories exist. From then on, an empty directory can only
 * mean lost state, and {@code bootstrap-quorum} can safely refuse to format it. The cost is that
 * the command waits until it has been run on every host.
 */
@NullMarked
package io.oncefs.ops.cluster;

import org.jspecify.annotations.NullMarked;
