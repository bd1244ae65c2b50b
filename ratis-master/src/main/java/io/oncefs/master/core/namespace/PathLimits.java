package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.FileRow;
import io.oncefs.master.model.MaxSubtreePath;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.MasterReply.Failed.Code;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps every path within the length and depth limits, including when a subtree is moved deeper. A
 * file whose path exceeded them could not be read, listed or deleted.
 *
 * <p>A rename changes one row whatever the size of the subtree, so walking the subtree would cost
 * too much. Instead, each directory stores an upper bound on the paths below it. Adding an entry
 * raises the bounds of its ancestors, and stops at the first one that is already high enough. After
 * the first few additions, that is the parent. Deleting does not lower a bound, because that would
 * require a scan of the remaining entries.
 *
 * <p>A bound can therefore be too high, so before a rename is refused, the subtree is measured and
 * its bounds are corrected. Only a subtree with more than {@link #COUNTED_ROWS_MAX} rows is refused
 * on its bound alone, which can happen only if it was once nearly as deep as the limit.
 */
public final class PathLimits {
  /** Rows that are looked at before a move is refused. */
  static final int COUNTED_ROWS_MAX = 10_000;

  private final Table<FileId, FileRow> files;
  private final FileTree tree;

  PathLimits(Table<FileId, FileRow> files, FileTree tree) {
    this.files = files;
    this.tree = tree;
  }

  /** Notes that a directory has a child of this name now, below which it goes on so far. */
  void raise(FileRow directory, String name, MaxSubtreePath below) {
    FileRow at = directory;
    MaxSubtreePath reach = at.below().or(MaxSubtreePath.through(name, below));
    while (!reach.equals(at.below())) {
      FileRow raised = at.reaching(reach);
      files.put(raised.id(), raised);
      FileId parent = raised.parent();
      if (parent == null) {
        return;
      }
      at = tree.existing(parent);
      reach = at.below().or(MaxSubtreePath.through(raised.name(), reach));
    }
  }

  /** Why what is called {@code from} may not come to lie at {@code to}; null if it may. */
  public @Nullable Refused refusal(FileRow moving, FilePath from, FilePath to) {
    if (moving.below().fitsBelow(to)) {
      return null;
    }
    MaxSubtreePath counted = new Count().of(moving, 0);
    if (counted != null && counted.fitsBelow(to)) {
      return null;
    }
    return new Refused(
        Code.INVALID,
        "moving "
            + from
            + " to "
            + to
            + (counted == null ? " could" : " would")
            + " create paths of more than "
            + Limits.PATH_DEPTH_MAX
            + " components or "
            + Limits.PATH_BYTES_MAX
            + " bytes; choose a shorter path, or move the deepest entries first");
  }

  /** One count, until it has seen too much. */
  private final class Count {
    private int rowsLeft = COUNTED_ROWS_MAX;

    /** How far it goes on below a directory, which is noted; null if that is not found out. */
    @Nullable MaxSubtreePath of(FileRow directory, int depth) {
      List<FileRow> page = tree.children(directory.id(), "", rowsLeft + 1);
      rowsLeft -= page.size();
      if (rowsLeft < 0 || depth > Limits.PATH_DEPTH_MAX) {
        return null;
      }
      MaxSubtreePath reach = MaxSubtreePath.NONE;
      for (FileRow child : page) {
        MaxSubtreePath below = child.directory() ? of(child, depth + 1) : MaxSubtreePath.NONE;
        if (below == null) {
          return null;
        }
        reach = reach.or(MaxSubtreePath.through(child.name(), below));
      }
      if (!reach.equals(directory.below())) {
        files.put(directory.id(), directory.reaching(reach));
      }
      return reach;
    }
  }
}
