package io.oncefs.chunk.store;

/**
 * The resource limits of one store.
 *
 * @param memoryBytes the memory for caches and write buffers together
 * @param reserveBytes the disk space that new data may not use, kept for fences, seals and the
 *     store's own maintenance
 * @param capacityBytes the most disk space that the store may use; 0 for the whole disk
 */
public record StoreSettings(long memoryBytes, long reserveBytes, long capacityBytes) {}
