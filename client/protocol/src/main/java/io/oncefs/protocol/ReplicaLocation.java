package io.oncefs.protocol;

import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;

/**
 * One replica of a chunk.
 *
 * @param generation the store's generation when the chunk was opened. A later generation treats the
 *     replica as fenced.
 * @param address the last registered host:port. It may be outdated; the store id identifies the
 *     server.
 */
public record ReplicaLocation(StoreId store, Generation generation, String address) {
  public Destination destination() {
    return new Destination(store, address);
  }

  /** Returns this replica without its address, for comparisons. */
  ReplicaLocation withoutAddress() {
    return new ReplicaLocation(store, generation, "");
  }
}
