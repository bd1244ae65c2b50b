package io.oncefs.master.model.command;

import io.oncefs.common.ChunkId;

/**
 * Says that all replicas of an open chunk have stored an undecided batch, which ends before this
 * LSN.
 */
public record RoundVote(ChunkId chunk, long lsn) {}
