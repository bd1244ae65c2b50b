package io.oncefs.master.model.command;

import io.oncefs.common.ChunkId;

/** Plans a copy of a sealed chunk to another store. */
public record CopyPlan(ChunkId chunk, Candidate to) {}
