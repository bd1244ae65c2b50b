package io.oncefs.master.policy;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.MasterRequest.SealReason;

/** Identifies an open chunk that must be sealed, and the reason. */
public record OverdueChunk(ChunkId chunk, SealReason reason) {}
