package io.oncefs.master.core.salvage;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.SalvageRow;
import io.oncefs.master.tables.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * One line of the report of a salvage.
 *
 * @param origin the path of the file that the bytes were meant for; empty if it has none
 * @param length where the file's sealed bytes end
 */
public record SalvagedFile(FileId id, String path, SalvageRow row, String origin, long length) {
  private static final int PAGE = 1_000;

  /**
   * A page of the report.
   *
   * @param next the file id after which the next page starts; 0 if this is the last one
   */
  public record Page(List<SalvagedFile> files, long next) {}

  /** Lists the salvaged files that still have a path, by ascending id. */
  public static Page list(RowSource rows, long after) {
    FileTree tree = new FileTree(rows);
    Rows<FileId, SalvageRow> salvaged = rows.rows(NamespaceTables.SALVAGED);
    List<FileId> ids = Scans.keys(salvaged.scan(new FileId(after + 1), null), PAGE);
    List<SalvagedFile> files = new ArrayList<>();
    for (FileId each : ids) {
      String path = tree.pathOf(each);
      if (path != null) {
        SalvageRow row = Objects.requireNonNull(salvaged.get(each));
        String origin = row.origin().equals(FileRow.ROOT) ? null : tree.pathOf(row.origin());
        files.add(
            new SalvagedFile(
                each,
                path,
                row,
                Objects.requireNonNullElse(origin, ""),
                tree.existing(each).sealedLength()));
      }
    }
    return new Page(files, ids.size() < PAGE ? 0 : ids.get(PAGE - 1).value());
  }
}
