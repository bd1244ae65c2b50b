package io.oncefs.master.seal;

import io.oncefs.common.StoreId;
import io.oncefs.master.model.Replica;
import java.util.List;

/**
 * Holds the result of a search for the replicas of a restored open chunk.
 *
 * @param found replicas that its row does not list, and copies that were in progress
 * @param unasked stores that have yet to list their replicas
 * @param silent stores that have not listed them either, and whose leases have expired
 */
public record SearchResult(List<Replica> found, List<StoreId> unasked, List<StoreId> silent) {
  public SearchResult {
    found = List.copyOf(found);
    unasked = List.copyOf(unasked);
    silent = List.copyOf(silent);
  }
}
