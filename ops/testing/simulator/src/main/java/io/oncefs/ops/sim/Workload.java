package io.oncefs.ops.sim;

import io.oncefs.client.core.WriterSettings;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.coverage.Feature;
import java.util.EnumSet;
import java.util.Set;

/** The named workloads of the simulator. */
public enum Workload {
  /** Named and random-id writers on two files, with occasional conditional appends. */
  MIXED(2, 3, 2, 2, 3_000, 8, 50, 40),
  /**
   * Named writers that take over from each other. Half of them let the client assign sequence
   * numbers.
   */
  TAKEOVERS(1, 4, 2, 1, 1_000, 6, 100, 40) {
    @Override
    boolean assignsSequences(int writer) {
      return writer % 2 == 0;
    }
  },
  /** Large records, a few of which fill a chunk. */
  LARGE_RECORDS(2, 3, 2, 2, 20_000, 4, 100, 40),
  /** Many tiny records in flight, which gives large batches and full windows. */
  SMALL_RECORDS(2, 2, 3, 3, 40, 40, 200, 40),
  /** Every fourth append has a condition. */
  CONDITIONS(1, 2, 2, 2, 500, 4, 4, 40),
  /** Rare appends, so that no writer notices when a server fails. */
  SPARSE(2, 2, 2, 2, 500, 1, 50, 4_000),
  /** Appends at a steady pace, so that one writer has several requests in flight. */
  PIPELINED(1, 2, 2, 2, 300, 12, 100, 5) {
    @Override
    boolean keepsPace() {
      return true;
    }
  },
  /** Bursts of serial appends with idle periods, so that each writer is sometimes alone. */
  ALONE(1, 3, 1, 1, 300, 1, 100, 3) {
    @Override
    boolean idles() {
      return true;
    }

    // Spaces the faults out, because each outage blocks a writer with one append in flight.
    @Override
    long faultGapNanos(int kinds, boolean harsh) {
      return 4 * super.faultGapNanos(kinds, harsh);
    }
  },
  /**
   * Named writers that time out after 1.5 seconds, and then resolve their appends. One of them even
   * gives up on an append that is merely slow.
   */
  IMPATIENT(1, 3, 2, 1, 1_000, 6, 100, 40) {
    @Override
    WriterSettings namedWriterSettings(int writer) {
      return SimClient.WRITER_SETTINGS.withDelivery(writer == 1 ? 7_000_000L : 1_500_000_000L);
    }
  },
  /** Other files are deleted during appends, and then restored. */
  DELETIONS(1, 4, 1, 2, 500, 2, 50, 400) {
    @Override
    boolean deletesDuringAppends() {
      return true;
    }
  },
  /**
   * Other files are truncated, trimmed, concatenated, cloned and snapshotted while they are
   * appended to and read. It runs only when it is named.
   */
  EDITS(1, 3, 1, 2, 500, 2, 50, 150),

  /**
   * Transactions move money between files, and their clients die between any two steps. It runs
   * only when it is named.
   */
  BANK(0, 3, 0, 2, 500, 2, 50, 150),

  /**
   * The servers are upgraded one at a time, and the feature level is raised. It runs only when it
   * is named.
   */
  UPGRADE(1, 2, 1, 2, 500, 2, 50, 150),
  /**
   * Edited files move between the chunkservers and a faulty object store, and the masters are
   * restored from a backup. It runs only when it is named.
   */
  TIERS(1, 2, 1, 1, 500, 2, 50, 150),
  /**
   * Like {@link #TIERS}, with erasure codes. In every run, fragments are damaged, servers join and
   * are decommissioned, and the balancer is switched. It runs only when it is named.
   */
  CODES(1, 2, 1, 1, 500, 2, 50, 150),
  /**
   * Watchers follow the change feeds of edited files and of moving directories. It runs only when
   * it is named.
   */
  FEED(1, 2, 1, 2, 500, 2, 50, 150),
  /**
   * The bank is mirrored to a second cluster, which is then promoted. It runs only when it is
   * named.
   */
  BANK_MIRROR(0, 3, 0, 2, 500, 2, 50, 150),
  /** Like {@link #BANK_MIRROR}, for everything that {@link #FEED} does. */
  EDITS_MIRROR(1, 2, 1, 2, 500, 2, 50, 150),

  /**
   * Several clients append under the same writer names, as gateways do. It runs only when it is
   * named.
   */
  SHARED(0, 3, 0, 2, 500, 2, 50, 150),
  /** Two processes of one consumer compete. It runs only when it is named. */
  CONSUME(0, 2, 0, 2, 500, 2, 50, 150),
  /** One user floods the servers beside a quiet one. It runs only when it is named. */
  FLOOD(0, 0, 0, 2, 500, 2, 50, 150),
  /**
   * A consumer and the bank run through a restore that loses commits. It runs only when it is
   * named.
   */
  LOST_COMMITS(0, 2, 0, 2, 500, 2, 50, 150),
  /**
   * The servers act as they do with many logs, and most writers reuse their ids. It runs only when
   * it is named.
   */
  MANY_LOGS(2, 3, 3, 3, 500, 4, 50, 40),
  /** Producers reuse their names and sequences. It runs only when it is named. */
  REUSE(0, 2, 0, 2, 500, 2, 50, 150),
  /**
   * Like {@link #SWARM}, but always with readers that start at times, and with few other
   * applications. It runs only when it is named.
   */
  TIMES(0, 2, 0, 2, 500, 2, 50, 150),
  /**
   * Like {@link #SWARM}, but always with locks, and with few other applications. It runs only when
   * it is named.
   */
  LOCKS(0, 2, 0, 2, 500, 2, 50, 150),
  /** Each seed draws its own features, faults and cluster. It runs only when it is named. */
  SWARM(0, 2, 0, 2, 500, 2, 50, 150);

  final int files;
  final int clients;
  final int writersPerClient;

  /** One in this many of a client's writers is named. */
  final int namedEvery;

  /** The maximum padding of a record in bytes. */
  final int fillerMax;

  final int inFlightMax;

  /** On average, one in this many appends is conditional. */
  final int conditionEvery;

  /**
   * The maximum pause between two appends of a writer. The intervals of reads and faults scale with
   * it.
   */
  final int pauseMillisMax;

  Workload(
      int files,
      int clients,
      int writersPerClient,
      int namedEvery,
      int fillerMax,
      int inFlightMax,
      int conditionEvery,
      int pauseMillisMax) {
    this.files = files;
    this.clients = clients;
    this.writersPerClient = writersPerClient;
    this.namedEvery = namedEvery;
    this.fillerMax = fillerMax;
    this.inFlightMax = inFlightMax;
    this.conditionEvery = conditionEvery;
    this.pauseMillisMax = pauseMillisMax;
  }

  /**
   * Whether a named writer assigns its own sequence numbers. Otherwise it cannot retry an append
   * with an unknown outcome, and each append is distinct even if its bytes are the same.
   */
  boolean assignsSequences(int writer) {
    return true;
  }

  /**
   * Whether appends are sent at a steady pace, regardless of replies. Appends that are triggered by
   * replies travel together in one request, which nothing can overtake.
   */
  boolean keepsPace() {
    return false;
  }

  /** Whether a writer sometimes idles after an append. */
  boolean idles() {
    return false;
  }

  /** Whether files are deleted while appends are in flight. */
  boolean deletesDuringAppends() {
    return false;
  }

  /** Whether it is part of the cycle that runs when no workload is named. */
  public boolean rotates() {
    return compareTo(EDITS) < 0;
  }

  /** Whether each seed draws its own features and faults. */
  public boolean isDrawn() {
    return this == TIMES || this == LOCKS || this == SWARM;
  }

  /** Returns the settings of a named writer. */
  WriterSettings namedWriterSettings(int writer) {
    return SimClient.WRITER_SETTINGS;
  }

  /**
   * Returns the mean time between faults.
   *
   * @param kinds the number of fault kinds; with fewer, the gap is longer so that work can progress
   * @param harsh whether to use a short gap regardless, so that outages outlast every deadline
   */
  long faultGapNanos(int kinds, boolean harsh) {
    long gapMillis = harsh ? 100 : 1_800 / Math.max(1, kinds);
    return gapMillis * Math.max(1, pauseMillisMax / 100) * 1_000_000L;
  }

  /** Whether an application may leave a file idle for longer than a lease. */
  boolean isSlow() {
    return pauseMillisMax >= 1_000;
  }

  /** Returns the mean time between two reads of a client. */
  long readGapNanos() {
    return Math.max(200, pauseMillisMax) * 1_000_000L;
  }

  /** Returns its features, or all that it can draw. */
  Set<Feature> features() {
    return switch (this) {
      case MIXED,
          TAKEOVERS,
          LARGE_RECORDS,
          SMALL_RECORDS,
          CONDITIONS,
          SPARSE,
          PIPELINED,
          ALONE,
          IMPATIENT,
          DELETIONS ->
          EnumSet.of(Feature.APPENDS);
      case EDITS -> editing();
      case BANK -> EnumSet.of(Feature.BANK);
      case UPGRADE -> EnumSet.of(Feature.APPENDS, Feature.UPGRADE);
      case TIERS -> editing(Feature.TIERS, Feature.RESTORE);
      case CODES -> editing(Feature.CODES, Feature.RESTORE);
      case FEED -> editing(Feature.FEEDS);
      case BANK_MIRROR -> EnumSet.of(Feature.BANK, Feature.MIRROR);
      case EDITS_MIRROR -> editing(Feature.FEEDS, Feature.MIRROR);
      case SHARED -> EnumSet.of(Feature.SHARED_WRITERS);
      case CONSUME -> EnumSet.of(Feature.CONSUMERS);
      case MANY_LOGS -> EnumSet.of(Feature.APPENDS, Feature.MANY_LOGS);
      case REUSE -> EnumSet.of(Feature.REUSE);
      case FLOOD -> EnumSet.of(Feature.FLOOD);
      case LOST_COMMITS ->
          EnumSet.of(Feature.ARCHIVE_RESTORE, Feature.ARCHIVE, Feature.BANK, Feature.CONSUMERS);
      case TIMES, LOCKS, SWARM -> EnumSet.allOf(Feature.class);
    };
  }

  private static Set<Feature> editing(Feature... further) {
    Set<Feature> features = EnumSet.of(Feature.APPENDS, further);
    features.addAll(Feature.EDITING);
    return features;
  }
}
