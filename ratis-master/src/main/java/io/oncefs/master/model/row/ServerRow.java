package io.oncefs.master.model.row;

import io.oncefs.common.Chunkservers;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import org.jspecify.annotations.Nullable;

/**
 * Stores the latest registration of a chunkserver.
 *
 * @param startId a random id of that start; null if it reported none
 */
public record ServerRow(
    StoreId store,
    Generation generation,
    String address,
    String httpAddress,
    String rack,
    long registeredMillis,
    @Nullable Id128 startId) {

  /**
   * Identifies the chunkserver that this store is a disk of. That is the failure domain: it gets at
   * most one replica of a chunk.
   */
  public String chunkserver() {
    return Chunkservers.of(address, httpAddress);
  }

  /**
   * Returns the rack by which replicas are spread. Without a configured one, the host is the rack.
   */
  public String rackOrHost() {
    return rack.isEmpty() ? "host " + address.substring(0, address.lastIndexOf(':') + 1) : rack;
  }
}
