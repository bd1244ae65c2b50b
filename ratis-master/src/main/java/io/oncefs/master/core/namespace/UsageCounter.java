package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.UsageRow;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.file.FileProperties.Usage;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the usage of the directories in trees with a quota. Other directories have no usage row and
 * cost nothing.
 *
 * <p>A tree is counted once, in steps, when it gets a quota or is moved below one. After that, each
 * change is added to the directories above it. So moving or deleting a counted tree takes no walk.
 */
public final class UsageCounter {
  /** Entries that one log entry counts. */
  static final int STEP_ROWS = 1_000;

  private final Table<FileId, UsageRow> rows;
  private final FileTree tree;

  UsageCounter(TableSource tables, FileTree tree) {
    this.rows = tables.table(NamespaceTables.USAGE);
    this.tree = tree;
  }

  /** Returns whether an entry of this name would be included in the directory's usage. */
  public boolean includes(FileId directory, String name) {
    UsageRow row = rows.get(directory);
    return row != null && row.includes(name);
  }

  /**
   * Returns the usage of a file or tree, including its own name. If it is not counted yet, counts
   * one step and returns null unless that was the last.
   */
  public @Nullable Usage count(FileRow row) {
    return new Step().count(row);
  }

  /**
   * Adds an entry that was put into a directory. If it is a directory that is included, it must be
   * counted or empty.
   */
  void added(FileId directory, FileRow entry) {
    if (includes(directory, entry.name())) {
      if (entry.directory() && rows.get(entry.id()) == null) {
        rows.put(entry.id(), UsageRow.EMPTY_DIRECTORY);
      }
      add(directory, entry.name(), counted(entry));
    }
  }

  void removed(FileId directory, FileRow entry) {
    if (includes(directory, entry.name())) {
      add(directory, entry.name(), counted(entry).negated());
    }
  }

  private Usage counted(FileRow entry) {
    return Objects.requireNonNull(count(entry), "an included directory is not counted");
  }

  /** Adds a change of one entry to every directory that includes it. */
  void add(FileId directory, String name, Usage change) {
    UsageRow row = rows.get(directory);
    if (row != null && row.includes(name)) {
      rows.put(directory, new UsageRow(row.usage().plus(change), row.countedThrough()));
      FileRow above = tree.existing(directory);
      FileId parent = above.parent();
      if (parent != null) {
        add(parent, above.name(), change);
      }
    }
  }

  private final class Step {
    private int rowsLeft = STEP_ROWS;

    @Nullable Usage count(FileRow entry) {
      if (!entry.directory()) {
        return new Usage(1, entry.chargedBytes());
      }
      UsageRow row = rows.get(entry.id());
      if (row == null || !row.isComplete()) {
        row = resume(entry.id(), Objects.requireNonNullElse(row, UsageRow.NOT_STARTED));
        rows.put(entry.id(), row);
      }
      return row.isComplete() ? row.usage().plus(new Usage(1, 0)) : null;
    }

    private UsageRow resume(FileId directory, UsageRow from) {
      Usage usage = from.usage();
      String through = Objects.requireNonNull(from.countedThrough());
      for (FileId id : tree.childIds(directory, through, rowsLeft + 1)) {
        FileRow child = tree.existing(id);
        Usage below = rowsLeft > 0 ? count(child) : null;
        if (below == null) {
          return new UsageRow(usage, through);
        }
        rowsLeft = Math.max(0, rowsLeft - 1);
        usage = usage.plus(below);
        through = child.name();
      }
      return new UsageRow(usage, null);
    }
  }
}
