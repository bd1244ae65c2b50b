package io.oncefs.protocol.tier;

import java.util.List;

/**
 * Describes a tier as the leading master sees it.
 *
 * @param chunks the chunks that have an image in it
 * @param bytes the size of those images
 * @param logicalBytes the size of the chunks. An image from below feature level 9 counts with its
 *     own size.
 * @param backlogBytes the size of the chunks that are due to move into or out of it
 * @param damaged the images that are damaged or missing
 * @param toDelete the objects that wait to be deleted, counted up to 10,000
 * @param error why calls to its bucket fail; empty if they succeed
 * @param damage what is wrong with one of the damaged images; empty if that is not known
 * @param refusedDeletion why the bucket refuses to delete one of the objects; empty if it does not
 * @param warnings the settings of the bucket that may harm the tier, if this leader has defined it
 * @param keys the names of the keys that the leader's last scan has found in it
 */
public record TierStatus(
    Tier tier,
    long chunks,
    long bytes,
    long logicalBytes,
    long backlogBytes,
    long damaged,
    long toDelete,
    String error,
    String damage,
    String refusedDeletion,
    List<String> warnings,
    List<String> keys) {
  public TierStatus {
    warnings = List.copyOf(warnings);
    keys = List.copyOf(keys);
  }
}
