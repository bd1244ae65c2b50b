package io.oncefs.master.ratis;

import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.TableStoreException;
import io.oncefs.runtime.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Checks the tables before a snapshot is sent, which shares their files. Who gets one has given up
 * its log by the time it finds a bad block; so would each master that replaces it.
 */
final class SoundTables {
  /** A check takes seconds, in which a follower hears nothing: not again for each attempt. */
  private static final long GOOD_FOR_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final TableStore tables;
  private final Clock clock;
  private final RaftFaults faults;
  private long goodUntil;

  SoundTables(TableStore tables, Clock clock, RaftFaults faults) {
    this.tables = tables;
    this.clock = clock;
    this.faults = faults;
    this.goodUntil = clock.nanos();
  }

  /** If they are not, the node ends. */
  synchronized boolean check() {
    try {
      if (clock.nanos() - goodUntil >= 0) {
        tables.verify();
        goodUntil = clock.nanos() + GOOD_FOR_NANOS;
      }
      return true;
    } catch (TableStoreException damaged) {
      faults.fatal("no snapshot of these tables may be sent", damaged);
      return false;
    }
  }
}
