/**
 * Keeps sealed chunks at their replication goal: re-replication, chunk reports and checks of
 * suspect replicas.
 */
@NullMarked
package io.oncefs.master.leader.replication;

import org.jspecify.annotations.NullMarked;
