package io.oncefs.protocol.cluster;

import io.oncefs.common.Checks;

/**
 * Says which log entries, rows and requests a cluster may use. The number of a level is also the
 * format version of the masters' data. A cluster's level never decreases, and a server that does
 * not support it cannot take part.
 *
 * <p>A cluster serves requests only from {@link #FLOOR} on. The lower levels matter only to the
 * masters' core, which applies old log entries as their release did.
 */
public enum FeatureLevel {
  /** Files, appends and the trash. */
  V1,
  /** Adds extents, shared chunks, snapshots and file properties. */
  V2,
  /** Adds transactions, permissions and tokens. The newest level of version 0.1.0. */
  V3,
  /** Adds small transactions and small files. */
  V4,
  /** Adds tiers, storage policies and chunk images. */
  V5,
  /** Adds erasure coding. */
  V6,
  /** Adds change feeds. */
  V7,
  /** Adds mirrors. The newest level of version 0.2.0. */
  V8,
  /**
   * Adds revisions, modes at creation, the confirmation of a restore, fixes of mirrors, the digests
   * of replicas, and compressed and encrypted images. The newest level of version 0.3.0.
   */
  V9,
  /**
   * Adds transactions in one request, pushed parts, time marks, and locks. Copies and restored
   * files keep the key of their source. The newest level of version 0.4.0.
   */
  V10,
  /**
   * Adds the index of the chunks that are off their goal. Retention pauses after a lock is
   * weakened, and a locked file can lose a replication that the cluster cannot meet. The newest
   * level of version 0.5.0.
   */
  V11,

  /**
   * Adds the files of named transactions, and the writers of snapshots and reinstated files. It
   * pauses the retentions that a user's retention hid at level 3. Clones, snapshots and concats
   * give no more access than their sources, a put can have a umask, and a move keeps its key.
   */
  V12;

  /** The newest level that this build supports. */
  public static final FeatureLevel LATEST = V12;

  /** The newest level of the previous release. A leader raises a lower cluster before it serves. */
  public static final FeatureLevel FLOOR = V11;

  /**
   * Returns the level with a number.
   *
   * @throws IllegalArgumentException if this build does not know it
   */
  public static FeatureLevel of(int number) {
    Checks.argument(
        number >= 1 && number <= LATEST.number(),
        "feature level %s is unknown; this version supports 1 to %s",
        number,
        LATEST.number());
    return values()[number - 1];
  }

  @SuppressWarnings("EnumOrdinal") // Levels are consecutive by definition.
  public int number() {
    return ordinal() + 1;
  }

  /** Whether a cluster at this level may use what the other level brings. */
  public boolean includes(FeatureLevel other) {
    return compareTo(other) >= 0;
  }
}
