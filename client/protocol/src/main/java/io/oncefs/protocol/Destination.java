package io.oncefs.protocol;

import io.oncefs.common.StoreId;

/**
 * The receiver of a message. Every message carries the store id, so that a reformatted server at
 * the same address never answers for the old one.
 *
 * @param address the host:port of the chunkserver's gRPC service
 */
public record Destination(StoreId store, String address) {}
