package io.oncefs.client;

/**
 * The disk space of the live chunkservers. Each replica of a chunk uses some of it.
 *
 * @param capacityBytes the size of their disks
 * @param freeBytes the free space on them
 * @param chunkservers their number, in which each disk counts as one
 */
public record CapacityInfo(long capacityBytes, long freeBytes, int chunkservers) {}
