package io.oncefs.chunk;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a chunkserver's status.
 *
 * @param registered whether it may accept appends
 * @param leaseHolds whether a master has answered a heartbeat recently
 * @param heartbeatAgeMillis the time since the last answered heartbeat, or -1 if there was none
 * @param waitingRequests the unanswered appends and prepares
 * @param waitingBytes their size
 * @param storingMillis how long the oldest disk write has been pending, or 0 if there is none
 * @param rejection why the masters refuse it, or null
 */
public record NodeStatus(
    ClusterId cluster,
    StoreId store,
    Generation generation,
    boolean registered,
    boolean leaseHolds,
    long heartbeatAgeMillis,
    int waitingRequests,
    long waitingBytes,
    long storingMillis,
    @Nullable String rejection) {}
