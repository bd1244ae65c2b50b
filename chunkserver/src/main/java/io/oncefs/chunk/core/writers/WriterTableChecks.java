package io.oncefs.chunk.core.writers;

import io.oncefs.common.Limits;
import io.oncefs.protocol.RecordedResult;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.WriterTable;

/** Validates a writer table that another server has sent. */
public final class WriterTableChecks {
  /** A century, so that an age in nanoseconds cannot overflow. */
  private static final long IDLE_MILLIS_MAX = 100L * 366 * 24 * 3_600_000;

  private WriterTableChecks() {}

  public static boolean isValid(WriterTable table) {
    if (table.rows().size() > Limits.WRITERS_PER_FILE_MAX
        || table.lastEpoch().value() > Limits.WRITER_EPOCH_MAX) {
      return false;
    }
    WriterRow before = null;
    long idBytes = 0;
    long results = 0;
    for (WriterRow each : table.rows()) {
      if ((before != null && before.writer().compareTo(each.writer()) >= 0)
          || each.epoch().compareTo(table.lastEpoch()) > 0
          || !isValid(each)) {
        return false;
      }
      before = each;
      idBytes += each.writer().bytes();
      results += each.results().size();
    }
    return idBytes <= Limits.WRITER_IDS_BYTES_MAX && results <= Limits.TABLE_RESULTS_MAX;
  }

  private static boolean isValid(WriterRow row) {
    long before = 0;
    for (RecordedResult each : row.results()) {
      if (each.sequence() <= before || each.sequence() > row.lastSequence()) {
        return false;
      }
      before = each.sequence();
    }
    return row.results().size() <= Limits.WRITER_WINDOW_MAX
        && 0 <= row.idleMillis()
        && row.idleMillis() <= IDLE_MILLIS_MAX;
  }
}
