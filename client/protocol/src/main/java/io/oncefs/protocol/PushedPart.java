package io.oncefs.protocol;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;

/**
 * Names a part of a small transaction that waits in a chunkserver's memory.
 *
 * @param chunk the tail that it was pushed to, which ties it to that chunk's file
 * @param store the server that it was pushed to
 * @param key a random number
 */
public record PushedPart(ChunkId chunk, StoreId store, long key, int length, int crc32c) {}
