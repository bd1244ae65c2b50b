package io.oncefs.protocol.cluster;

import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;

/**
 * A chunkserver as one master sees it.
 *
 * @param live whether its lease at that master is valid
 * @param heartbeatAgeMillis -1 if that master never got a heartbeat
 * @param duty its admin state
 * @param dutyLeftMillis the time until its maintenance ends; otherwise 0
 * @param depending the chunks that still need it, as of the leader's last full pass; -1 if that
 *     master does not know
 */
public record ServerInfo(
    StoreId store,
    Generation generation,
    String address,
    String httpAddress,
    String rack,
    boolean live,
    long heartbeatAgeMillis,
    long capacityBytes,
    long freeBytes,
    long chunks,
    AdminState duty,
    long dutyLeftMillis,
    long depending) {}
