/**
 * The tables of tiers and of the images of chunks in them.
 *
 * <p>Tiers are defined in the log, and their keys are not. All chunkservers then agree on the
 * bucket without a restart, and no secret enters a backup.
 */
@NullMarked
package io.oncefs.master.core.tiers;

import org.jspecify.annotations.NullMarked;
