package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.MaxSubtreePath;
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
  /** The most rows that are measured before a move is refused. */
  static final int COUNTED_ROWS_MAX = 10_000;

  private final Table<FileId, FileRow> files;
  private final FileTree tree;

  PathLimits(Table<FileId, FileRow> files, FileTree tree) {
    this.files = files;
    this.tree = tree;
  }

  /**
   * Raises the bounds of a directory and its ancestors for a new child with this name and bound.
   */
  void raise(FileRow directory, String name, MaxSubtreePath below) {
    FileRow current = directory;
    MaxSubtreePath bound = current.below().union(MaxSubtreePath.ofChild(name, below));
    while (!bound.equals(current.below())) {
      FileRow raised = current.withSubtreeBound(bound);
      files.put(raised.id(), raised);
      FileId parent = raised.parent();
      if (parent == null) {
        return;
      }
      current = tree.existing(parent);
      bound = current.below().union(MaxSubtreePath.ofChild(raised.name(), bound));
    }
  }

  /** Returns the reason why {@code from} cannot be moved to {@code to}; null if it can. */
  public @Nullable Refused refusal(FileRow moving, FilePath from, FilePath to) {
    if (moving.below().fitsBelow(to)) {
      return null;
    }
    MaxSubtreePath measured = new Measurement().measure(moving, 0);
    if (measured != null && measured.fitsBelow(to)) {
      return null;
    }
    return new Refused(
        Code.INVALID,
        "moving "
            + from
            + " to "
            + to
            + (measured == null ? " could" : " would")
            + " create paths of more than "
            + Limits.PATH_DEPTH_MAX
            + " components or "
            + Limits.PATH_BYTES_MAX
            + " bytes; choose a shorter path, or move the deepest entries first");
  }

  /** Measures one subtree, up to the row limit. */
  private final class Measurement {
    private int rowsLeft = COUNTED_ROWS_MAX;

    /**
     * Computes and stores the exact bound of a directory. Returns null if the subtree is too large
     * to measure.
     */
    @Nullable MaxSubtreePath measure(FileRow directory, int depth) {
      List<FileRow> page = tree.children(directory.id(), "", rowsLeft + 1);
      rowsLeft -= page.size();
      if (rowsLeft < 0 || depth > Limits.PATH_DEPTH_MAX) {
        return null;
      }
      MaxSubtreePath bound = MaxSubtreePath.NONE;
      for (FileRow child : page) {
        MaxSubtreePath below = child.directory() ? measure(child, depth + 1) : MaxSubtreePath.NONE;
        if (below == null) {
          return null;
        }
        bound = bound.union(MaxSubtreePath.ofChild(child.name(), below));
      }
      if (!bound.equals(directory.below())) {
        files.put(directory.id(), directory.withSubtreeBound(bound));
      }
      return bound;
    }
  }
}
