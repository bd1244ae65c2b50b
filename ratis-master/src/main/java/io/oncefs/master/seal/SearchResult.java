package io.oncefs.master.seal;

import io.oncefs.common.StoreId;
import io.oncefs.master.model.Replica;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the result of a search for the replicas of a restored open chunk.
 *
 * @param found replicas that its row does not list, and copies that were in progress
 * @param unasked stores that have yet to list their replicas
 * @param silent stores that have not listed them either, and whose leases have expired
 * @param awaitsTiers whether the chunk may have an image that has not been found or recalled yet
 * @param recalled the replica that was made from its image; null if none
 */
public record SearchResult(
    List<Replica> found,
    List<StoreId> unasked,
    List<StoreId> silent,
    boolean awaitsTiers,
    @Nullable Replica recalled) {
  public SearchResult(List<Replica> found, List<StoreId> unasked, List<StoreId> silent) {
    this(found, unasked, silent, false, null);
  }

  /** Returns this result with that of the search in the tiers. */
  public SearchResult withTiers(boolean awaited, @Nullable Replica fromImage) {
    return new SearchResult(found, unasked, silent, awaited, fromImage);
  }

  public SearchResult {
    found = List.copyOf(found);
    unasked = List.copyOf(unasked);
    silent = List.copyOf(silent);
  }
}
