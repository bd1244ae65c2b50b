/**
 * The leader's work on tiers: it moves chunks into them and back, and deletes and sweeps their
 * objects.
 */
@NullMarked
package io.oncefs.master.leader.tier;

import org.jspecify.annotations.NullMarked;
