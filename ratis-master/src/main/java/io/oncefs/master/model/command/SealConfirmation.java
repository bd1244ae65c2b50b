package io.oncefs.master.model.command;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;

/**
 * Confirms that a replica has processed the seal of its chunk, so the seal need not be resent.
 *
 * @param matches whether the replica is now at exactly the decided position. If not, it is deleted.
 *     If the decision lists it as valid, another replica must first be verified as intact.
 */
public record SealConfirmation(StoreId store, ChunkId chunk, boolean matches) {}
