package io.oncefs.protocol;

/**
 * Describes a tier as the leading master sees it.
 *
 * @param chunks the chunks that have an image in it
 * @param bytes the size of those images
 * @param backlogBytes the size of the chunks that are due to move into or out of it
 * @param damaged the images that are damaged or missing
 * @param toDelete the objects that wait to be deleted, counted up to 10,000
 * @param error why calls to its bucket fail; empty if they succeed
 */
public record TierStatus(
    Tier tier,
    long chunks,
    long bytes,
    long backlogBytes,
    long damaged,
    long toDelete,
    String error) {}
