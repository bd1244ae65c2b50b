package io.oncefs.master.model;

import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;

/**
 * Identifies a replica by its store, and by the store's generation when the replica was created.
 */
public record Replica(StoreId store, Generation generation) {}
