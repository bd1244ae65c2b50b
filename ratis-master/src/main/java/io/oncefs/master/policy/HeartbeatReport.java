package io.oncefs.master.policy;

import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;

/** Holds what a chunkserver reports about itself in a heartbeat. */
public record HeartbeatReport(
    StoreId store,
    Generation generation,
    long capacityBytes,
    long freeBytes,
    long chunks,
    int supportedLevel) {}
