package io.oncefs.master.leader.gc;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.model.FileRow;
import io.oncefs.master.tables.Rows;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Says which deleted trees are cleared together: those that were begun, to their end, and the next
 * ones in turn. So a large directory is gone through while its entries, each of which becomes a
 * tree of its own, are cleared behind it, and nobody looks again and again through what has gone.
 */
final class DeletedTrees {
  private final int max;
  private Set<FileId> begun = Set.of();
  private FileId from = FileRow.ROOT;

  /**
   * @param max so many together
   */
  DeletedTrees(int max) {
    this.max = max;
  }

  /** The roots of the next ones. */
  List<FileRow> next(RowSource rows) {
    Rows<FileId, Long> detached = rows.rows(NamespaceTables.DETACHED);
    Set<FileId> roots = new LinkedHashSet<>();
    begun.stream().filter(each -> detached.get(each) != null).forEach(roots::add);
    int room = max - roots.size();
    List<FileId> others = Scans.keys(detached.scan(from, null), room);
    if (others.size() < room) {
      from = FileRow.ROOT;
    } else if (room > 0) {
      from = new FileId(others.get(room - 1).value() + 1);
    }
    roots.addAll(others);
    FileTree tree = new FileTree(rows);
    return roots.stream().map(tree::existing).toList();
  }

  /** These are being cleared. */
  void begin(List<FileRow> roots) {
    begun = new LinkedHashSet<>(roots.stream().map(FileRow::id).toList());
  }
}
