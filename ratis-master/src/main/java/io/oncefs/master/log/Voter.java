package io.oncefs.master.log;

/**
 * Identifies a voting or joining master.
 *
 * @param address host:port of its Raft port
 */
public record Voter(NodeId id, String address) {}
