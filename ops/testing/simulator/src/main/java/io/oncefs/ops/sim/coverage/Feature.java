package io.oncefs.ops.sim.coverage;

import java.util.Set;

/**
 * Something that a simulated run may do. All features but the last three can be combined freely.
 */
public enum Feature {
  /** Writers, readers and tailers on files that only grow, and short-lived files. */
  APPENDS(0.5),
  /**
   * Writers, readers and puts on files whose every change a model follows. The next six features
   * act on these files.
   */
  FILES(1),
  /** Truncations, trims, concatenations, clones, renames and deletions. */
  EDITS(0.7),
  TRANSACTIONS(0.5),
  SNAPSHOTS(0.6),
  RETENTION(0.6),
  QUOTAS(0.5),
  /** Two ordinary users make changes too, while owners and modes change. */
  USERS(0.4),
  /** Transactions move money between files, and their clients die between any two steps. */
  BANK(0.3),
  /** Several clients append under the same writer names, as gateways do. */
  SHARED_WRITERS(0.25),
  /** Chunks of all files move to a faulty object store and back. */
  TIERS(0.45),
  /** Chunks of all files are erasure coded. */
  CODES(0.45),
  /** The chunkservers are in racks. */
  RACKS(0.6),
  /** Watchers follow the change feeds of the modelled files and of moving directories. */
  FEEDS(0.35),
  /** A second cluster mirrors the files, and is promoted. */
  MIRROR(0.35),
  /** The servers start at an old version, and are upgraded one at a time. */
  UPGRADE(0.25),
  /** At the end, the masters are restored from a backup, and everything is checked again. */
  RESTORE(0.5),
  /** The leader keeps an archive, which fails now and then. A restore uses it. */
  ARCHIVE(0.5),
  /** Two processes of one consumer copy records, and continue on the mirror if there is one. */
  CONSUMERS(0.4),
  /** One user floods the servers, whose queues are small, and another one must never be refused. */
  FLOOD(0.1),
  /** Readers start at times, in files that get appends, transactions and edits. */
  TIMES(0.3),
  /**
   * The servers announce commits late, as they do with many logs, and copy many small chunks at
   * once. Unnamed writers close their appenders often, and reuse their ids.
   */
  MANY_LOGS(0.25),
  /**
   * The clients are in the chunkservers' racks, if those have any, and open files with one lookup.
   */
  NEAR_CLIENTS(0.4),
  /** Jobs reuse transaction names and sequences, and a log is reinstated under its writers. */
  REUSE(0.25),
  /** Administrators try to erase locked trees, also by destroying a key or reversing a mirror. */
  LOCKS(0.25),
  /** The masters are restored from a survivor in the middle of the run, which loses no entry. */
  SURVIVOR_RESTORE(0.25),
  /** The masters are restored from a lagging archive in the middle of the run. */
  ARCHIVE_RESTORE(0.7),
  /** A workload's directory is switched to a second cluster and back in the middle of the run. */
  SWITCHOVER(0.6);

  /** The modelled files with all kinds of change. */
  public static final Set<Feature> EDITING =
      Set.of(FILES, EDITS, TRANSACTIONS, SNAPSHOTS, RETENTION, QUOTAS);

  /** The share of the swarm's seeds that have it, among those that can. */
  public final double chance;

  Feature(double chance) {
    this.chance = chance;
  }
}
