/**
 * Computes the leader's proposals: where to place replicas, and which chunks to seal. These classes
 * change no state of the cluster; a proposal takes effect only once it is logged.
 */
@NullMarked
package io.oncefs.master.policy;

import org.jspecify.annotations.NullMarked;
