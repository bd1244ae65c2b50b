/**
 * Keeps sealed chunks at their replication goal: re-replication, chunk reports and checks of
 * suspect replicas.
 *
 * <p>One loop compares each chunk with its goal. The leader scans the chunk table and does the next
 * step for each chunk, worst first. Server loss, damage, decommissioning and balancing all use this
 * path. It keeps no state that a new leader needs. Admin states are rows that the loop reads, so
 * they survive failover.
 *
 * <p>Chunkservers fetch their copy and delete commands. A pushed delete could arrive late and
 * destroy a newer copy. A chunkserver instead reads its commands with a linearizable read, and
 * reports completion through the log. Nothing else deletes a replica.
 *
 * <p>No replica is dropped on a report alone. A suspect replica is read again by its server, and is
 * replaced only after another one was read and found intact. The last valid replica is never
 * dropped.
 *
 * <p>Balancing only orders copies. The surplus replica is then removed like any other. The leader
 * counts copies in flight, because heartbeats lag and it would otherwise move replicas back and
 * forth.
 */
@NullMarked
package io.oncefs.master.leader.replication;

import org.jspecify.annotations.NullMarked;
