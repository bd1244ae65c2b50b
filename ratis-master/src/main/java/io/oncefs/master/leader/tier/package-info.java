/**
 * The leader's work on tiers: it moves chunks into them and back, and deletes and sweeps their
 * objects.
 *
 * <p>An erasure code is a tier, and a fragment is a chunk. Policies, moves and reads are then those
 * of cold storage, and scrubbing, copying and deleting are those of replicas. A rebuild is a copy
 * whose source is the rest of the stripe.
 *
 * <p>An empty chunk keeps the writer table of a cold file. Appends then never need the bucket, and
 * the table needs no second kind of storage.
 *
 * <p>Objects from before a restore never justify deleting replicas. The lost masters may have
 * ordered them deleted. Such a chunk is uploaded again instead.
 */
@NullMarked
package io.oncefs.master.leader.tier;

import org.jspecify.annotations.NullMarked;
