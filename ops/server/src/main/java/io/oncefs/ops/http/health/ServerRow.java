package io.oncefs.ops.http.health;

import io.oncefs.protocol.cluster.ServerInfo;

/**
 * One chunkserver in {@code /v1/servers}. Field names are a published interface.
 *
 * @param shortage describes what it refuses for lack of space; empty if nothing
 */
public record ServerRow(
    String store,
    long generation,
    String address,
    String http,
    String rack,
    boolean live,
    long heartbeatAgeMs,
    long capacityBytes,
    long freeBytes,
    long chunks,
    String duty,
    long dutyLeftMs,
    long depending,
    String shortage) {

  public static ServerRow of(ServerInfo server, ServerCapacity capacity) {
    return new ServerRow(
        server.store().toString(),
        server.generation().value(),
        server.address(),
        server.httpAddress(),
        server.rack(),
        server.live(),
        server.heartbeatAgeMillis(),
        server.capacityBytes(),
        server.freeBytes(),
        server.chunks(),
        server.duty().name(),
        server.dutyLeftMillis(),
        server.depending(),
        capacity.shortage(server));
  }
}
