package io.oncefs.protocol;

import io.oncefs.common.Digest;
import io.oncefs.common.WriterEpoch;
import java.util.List;

/**
 * All writers of a file at one position. Each new tail inherits it.
 *
 * @param lastEpoch the highest epoch ever issued in the file. It never decreases, even after an
 *     eviction.
 * @param rows sorted by writer id, at most {@link io.oncefs.common.Limits#WRITERS_PER_FILE_MAX}
 */
public record WriterTable(WriterEpoch lastEpoch, List<WriterRow> rows) {
  /** The table of a file that was never appended to. */
  public static final WriterTable EMPTY = new WriterTable(new WriterEpoch(0), List.of());

  public WriterTable {
    rows = List.copyOf(rows);
  }

  /** Returns the digest with the whole table mixed in. */
  public Digest foldInto(Digest digest) {
    Digest folded = digest.with(lastEpoch.value()).with(rows.size());
    for (WriterRow each : rows) {
      folded = each.foldInto(folded);
    }
    return folded;
  }
}
