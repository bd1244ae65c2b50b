package io.oncefs.ops.sim;

import io.oncefs.client.core.WriterSettings;
import io.oncefs.ops.sim.cluster.SimClient;

/** What the applications of a run do, by name. */
public enum Workload {
  /** Named and random-id writers on two files, a condition now and then. */
  MIXED(2, 3, 2, 2, 3_000, 8, 50, 40),
  /** Named writers only, which neighbours take from each other; half of them do not count. */
  TAKEOVERS(1, 4, 2, 1, 1_000, 6, 100, 40) {
    @Override
    boolean countsItself(int writer) {
      return writer % 2 == 0;
    }
  },
  /** Records of many kilobytes: a chunk is full after a few. */
  LARGE_RECORDS(2, 3, 2, 2, 20_000, 4, 100, 40),
  /** Tiny records, many under way: large batches, full windows. */
  SMALL_RECORDS(2, 2, 3, 3, 40, 40, 200, 40),
  /** Every fourth append has a condition. */
  CONDITIONS(1, 2, 2, 2, 500, 4, 4, 40),
  /** An append now and then: nobody is there to notice when a server goes. */
  SPARSE(2, 2, 2, 2, 500, 1, 50, 4_000),
  /** The next append comes while others travel: several requests of one writer are under way. */
  PIPELINED(1, 2, 2, 2, 300, 12, 100, 5) {
    @Override
    boolean keepsPace() {
      return true;
    }
  },
  /**
   * One append right after the other, then nothing for a while: each writer is alone now and then.
   */
  ALONE(1, 3, 1, 1, 300, 1, 100, 3) {
    @Override
    boolean rests() {
      return true;
    }

    /** With one append under way each outage holds up a whole writer: it needs time in between. */
    @Override
    long faultGapNanos(int kinds, boolean harsh) {
      return 4 * super.faultGapNanos(kinds, harsh);
    }
  },
  /** Named writers that wait for no more than a second and a half, and then want to know. */
  IMPATIENT(1, 3, 2, 1, 1_000, 6, 100, 40) {
    @Override
    WriterSettings named() {
      return SimClient.TERMS.withDelivery(1_500_000_000L);
    }
  },
  /** Other files come and go: they are deleted while they are appended to, and taken back. */
  DELETIONS(1, 4, 1, 2, 500, 2, 50, 400) {
    @Override
    boolean deletesWhatIsAppendedTo() {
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
  UPGRADE(1, 2, 1, 2, 500, 2, 50, 150);

  final int files;
  final int clients;
  final int writersPerClient;

  /** Every how many-th writer of a client has a name. */
  final int namedEvery;

  /** What records have beyond their smallest size, at most. */
  final int fillerMax;

  final int inFlightMax;

  /** Every how many-th append has a condition. */
  final int conditionEvery;

  /** Between two appends of a writer, at most; reads and faults keep pace with it. */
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
   * Whether a named writer numbers its appends. One that leaves that to its client cannot ask again
   * for what it does not know; its appends are all different ones, though their bytes are the same.
   */
  boolean countsItself(int writer) {
    return true;
  }

  /**
   * Whether appends come one after the other whatever was answered. Those that wait for answers
   * come together, travel in one request, and have nothing behind them that could overtake it.
   */
  boolean keepsPace() {
    return false;
  }

  /** Whether a writer appends nothing for a while after some of its appends. */
  boolean rests() {
    return false;
  }

  /** Whether files are deleted while appends are under way. */
  boolean deletesWhatIsAppendedTo() {
    return false;
  }

  /** Whether it takes its turn when no workload is named. */
  public boolean rotates() {
    return this != EDITS && this != BANK && this != UPGRADE;
  }

  /** How named writers behave. */
  WriterSettings named() {
    return SimClient.TERMS;
  }

  /**
   * Mean time between two faults.
   *
   * @param kinds of faults there are: the fewer, the longer, so that some work is done in between
   * @param harsh as if there were all kinds, so that outages outlast every deadline
   */
  long faultGapNanos(int kinds, boolean harsh) {
    long gapMillis = harsh ? 100 : 1_800 / Math.max(1, kinds);
    return gapMillis * Math.max(1, pauseMillisMax / 100) * 1_000_000L;
  }

  /** Whether an application may leave a file alone for longer than a lease. */
  boolean isSlow() {
    return pauseMillisMax >= 1_000;
  }

  /** Mean time between two reads of a client. */
  long readGapNanos() {
    return Math.max(200, pauseMillisMax) * 1_000_000L;
  }
}
