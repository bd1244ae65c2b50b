package io.oncefs.master.leader.gc;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.tables.Rows;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the deleted trees that are reclaimed together. Trees in progress stay until they are
 * finished, and the others are taken in rotation. So a large directory is emptied while its former
 * entries, now trees of their own, are reclaimed, and no scan repeatedly passes over tombstones.
 */
final class DeletedTrees {
  private final int max;
  private Set<FileId> inProgress = Set.of();
  private FileId from = FileRow.ROOT;

  /**
   * @param max the most trees that are reclaimed together
   */
  DeletedTrees(int max) {
    this.max = max;
  }

  /** Returns the roots of the trees to reclaim next. */
  List<FileRow> next(RowSource rows) {
    Rows<FileId, Long> detached = rows.rows(NamespaceTables.DETACHED);
    Set<FileId> roots = new LinkedHashSet<>();
    inProgress.stream().filter(each -> detached.get(each) != null).forEach(roots::add);
    int freeSlots = max - roots.size();
    List<FileId> others = Scans.keys(detached.scan(from, null), freeSlots);
    if (others.size() < freeSlots) {
      from = FileRow.ROOT;
    } else if (freeSlots > 0) {
      from = new FileId(others.get(freeSlots - 1).value() + 1);
    }
    roots.addAll(others);
    FileTree tree = new FileTree(rows);
    return roots.stream().map(tree::existing).toList();
  }

  /** Records that these trees are being reclaimed. */
  void begin(List<FileRow> roots) {
    inProgress = new LinkedHashSet<>(roots.stream().map(FileRow::id).toList());
  }
}
