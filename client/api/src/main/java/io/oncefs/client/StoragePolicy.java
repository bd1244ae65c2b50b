package io.oncefs.client;

import io.oncefs.protocol.Tier;
import java.time.Duration;
import java.util.Objects;

/**
 * Says where the sealed chunks of a file are stored. Readers and writers notice no difference,
 * except in speed.
 *
 * @param tier the name of a tier that an administrator has defined, or {@code "replicated"} for the
 *     chunkservers
 * @param after how long after its seal a chunk moves to the tier
 */
public record StoragePolicy(String tier, Duration after) {
  /** Keeps chunks on the chunkservers, even below a directory with another policy. */
  public static final StoragePolicy REPLICATED = new StoragePolicy(Tier.REPLICATED, Duration.ZERO);

  /** Rejects null. */
  public StoragePolicy {
    Objects.requireNonNull(tier, "tier");
    Objects.requireNonNull(after, "after");
  }
}
