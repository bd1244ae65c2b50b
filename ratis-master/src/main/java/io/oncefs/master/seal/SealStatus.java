package io.oncefs.master.seal;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.MasterRequest.SealReason;
import java.util.List;

/**
 * Describes a seal in progress.
 *
 * @param awaited the stores that have not replied
 */
public record SealStatus(ChunkId chunk, SealReason reason, long ageMillis, List<StoreId> awaited) {
  public SealStatus {
    awaited = List.copyOf(awaited);
  }
}
