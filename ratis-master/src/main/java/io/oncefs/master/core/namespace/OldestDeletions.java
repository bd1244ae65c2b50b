package io.oncefs.master.core.namespace;

import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import java.util.List;

/**
 * Finds the oldest entries of the trash. Deletion numbers only grow, so each scan starts at the
 * first result of the previous one. That skips the tombstones of removed entries, and does not
 * affect the result.
 */
public final class OldestDeletions {
  private long from;

  /** Returns the numbers of at most {@code max} of the oldest deletions. */
  public List<Long> find(RowSource rows, int max) {
    List<Long> oldest = Scans.keys(rows.rows(NamespaceTables.TRASH).scan(from, null), max);
    if (!oldest.isEmpty()) {
      from = oldest.get(0);
    } else if (max > 0) {
      // With max == 0, as for Command.EmptyTrash.NONE, an empty result proves nothing.
      from = Counters.read(rows, Counter.NEXT_DELETION);
    }
    return oldest;
  }
}
