/**
 * The interface of the replicated command log: submitting commands, reading committed state, and
 * tracking the leader.
 */
@NullMarked
package io.oncefs.master.log;

import org.jspecify.annotations.NullMarked;
