package io.oncefs.master.archive;

import java.util.concurrent.TimeUnit;

/**
 * Says where and how often the leader archives.
 *
 * @param intervalMillis the time between two pieces of the log
 * @param snapshotMillis the age at which a new snapshot is stored
 * @param auditMillis the time between two checks that no object is missing
 * @param partBytes the size of the rows in one part of a snapshot
 */
public record ArchiveSettings(
    ArchiveStore store, long intervalMillis, long snapshotMillis, long auditMillis, int partBytes) {
  /** Stores a snapshot daily in parts of 4 MiB, and checks the archive every ten minutes. */
  public static ArchiveSettings of(ArchiveStore store, long intervalMillis) {
    return new ArchiveSettings(
        store, intervalMillis, TimeUnit.DAYS.toMillis(1), TimeUnit.MINUTES.toMillis(10), 4 << 20);
  }
}
