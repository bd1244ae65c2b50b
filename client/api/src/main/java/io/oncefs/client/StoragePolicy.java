package io.oncefs.client;

import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.Tier;
import java.time.Duration;
import java.util.Objects;

/**
 * Says where the sealed chunks of a file are stored. Readers and writers notice no difference,
 * except in speed.
 *
 * @param tier the name of a tier that an administrator has defined, an erasure code such as {@code
 *     "6+3"}, or {@code "replicated"}
 * @param after how long after its seal a chunk moves to the tier
 * @param compress whether chunks are compressed there.
 * @param key the name of the key that encrypts chunks there, or an empty string. It needs feature
 *     level 9.
 */
public record StoragePolicy(String tier, Duration after, boolean compress, String key) {
  /** Keeps chunks on the chunkservers, even below a directory with another policy. */
  public static final StoragePolicy REPLICATED = new StoragePolicy(Tier.REPLICATED, Duration.ZERO);

  /** Rejects null. */
  public StoragePolicy {
    Objects.requireNonNull(tier, "tier");
    Objects.requireNonNull(after, "after");
    Objects.requireNonNull(key, "key");
  }

  /** Creates a policy without compression and encryption. */
  public StoragePolicy(String tier, Duration after) {
    this(tier, after, false, "");
  }

  /** Returns this policy with compression. */
  public StoragePolicy compressed() {
    return new StoragePolicy(tier, after, true, key);
  }

  /** Returns this policy with encryption, by a key that an administrator has created. */
  public StoragePolicy encrypted(String keyName) {
    return new StoragePolicy(tier, after, compress, keyName);
  }

  /**
   * Returns a policy that erasure codes chunks on the chunkservers. The codes are 3+2, 6+3 and
   * 10+4.
   *
   * @param data the number of fragments that a chunk is cut into
   * @param parity the number of further fragments, which is also how many may be lost
   * @param after how long after its seal a chunk is coded
   */
  public static StoragePolicy erasureCoded(int data, int parity, Duration after) {
    return new StoragePolicy(new ErasureCode(data, parity).name(), after);
  }
}
