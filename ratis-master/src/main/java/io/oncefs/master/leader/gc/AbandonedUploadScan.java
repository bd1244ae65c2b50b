package io.oncefs.master.leader.gc;

import io.oncefs.common.Id128;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.NamespaceTables.ChildKey;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange.Condition;
import io.oncefs.protocol.FileChange.DeleteIf;
import io.oncefs.protocol.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the temporary files and directories that killed clients have left, so that they go to the
 * trash. It reads all names once a day, a bounded number at a time.
 *
 * <p>It deletes only files and empty directories, as anybody could who may rename them. A user can
 * give a temporary name to a directory whose entries that user may not delete.
 */
final class AbandonedUploadScan {
  /** A slow upload may pause for a long time, so only this much older ones count as abandoned. */
  static final long AGE_MILLIS = TimeUnit.DAYS.toMillis(7);

  private static final long PAUSE_MILLIS = TimeUnit.DAYS.toMillis(1);

  /**
   * The names of temporary entries, except the empty file that marks an incomplete copy of a tree.
   */
  private static final Pattern NAME = Pattern.compile("\\.put-[0-9a-f]{8}(?!0{8})[0-9a-f]{8}");

  /** The ids of clients are random, so none has this one. */
  private static final Id128 CLIENT = new Id128(0, 1);

  private @Nullable ChildKey next;
  private long dueMillis;

  /** Whether a pass over the names has begun, and has not ended yet. */
  boolean isUnfinished() {
    return next != null;
  }

  /** Reads at most {@code max} names, and returns the deletions that are due. */
  List<Command> next(RowSource rows, long wallMillis, int max) {
    if (wallMillis < dueMillis) {
      return List.of();
    }
    List<ChildKey> names = Scans.keys(rows.rows(NamespaceTables.CHILDREN).scan(next, null), max);
    next = names.size() < max ? null : names.get(max - 1).next();
    if (next == null) {
      dueMillis = wallMillis + PAUSE_MILLIS;
    }
    FileTree tree = new FileTree(rows);
    List<Command> deletions = new ArrayList<>();
    for (ChildKey each : names) {
      if (!NAME.matcher(each.name()).matches()) {
        continue;
      }
      FileRow row =
          tree.existing(Objects.requireNonNull(rows.rows(NamespaceTables.CHILDREN).get(each)));
      String path = tree.pathOf(row.id());
      // A mirror follows the deletion on its source.
      if (path != null
          && !row.isInSnapshot()
          && (!row.directory() || tree.isEmpty(row.id()))
          && new MirrorIndex(rows).enclosing(row) == null
          && wallMillis - Math.max(row.createdMillis(), row.modifiedMillis()) > AGE_MILLIS) {
        deletions.add(
            new Command.Change(
                new DeleteIf(
                    new RequestId(CLIENT, row.id().value()),
                    path,
                    /* recursive= */ false,
                    new Condition(row.id(), Condition.ANY_LENGTH))));
      }
    }
    return List.copyOf(deletions);
  }
}
