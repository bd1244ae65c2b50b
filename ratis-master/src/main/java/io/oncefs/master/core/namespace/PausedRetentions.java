package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Keeps the raise from feature level 3 from trimming files.
 *
 * <p>At that level, a user's retention hides all retentions above it. From level 4 on, those apply
 * to the files that the user's retention may not trim or keep. The raise therefore pauses them. A
 * paused retention applies only to the files that have no nearer one, until it is set again.
 */
public final class PausedRetentions {
  private PausedRetentions() {}

  /** Returns the directories whose retentions a raise must pause; none from level 4 on. */
  public static List<FileId> hidden(RowSource rows) {
    if (Counters.level(rows).includes(FeatureLevel.V4)) {
      return List.of();
    }
    FileTree tree = new FileTree(rows);
    return Scans.keys(
            rows.rows(NamespaceTables.RETENTION_USERS).scan(null, null), Integer.MAX_VALUE)
        .stream()
        .flatMap(each -> behind(rows, tree.lineage(tree.existing(each))).stream())
        .distinct()
        .toList();
  }

  /** Pauses the {@link #hidden} retentions. Call it before the level is raised. */
  public static void pauseHidden(Namespace namespace) {
    for (FileId each : hidden(namespace.tables()::table)) {
      namespace.set(NamespaceTables.RETENTIONS_PAUSED, each, Present.HERE);
    }
  }

  /**
   * Whether a paused retention lies behind the nearest one.
   *
   * @param holders the entries at and above a row that have a retention, the nearest first
   */
  static boolean isAnyPaused(RowSource rows, List<FileRow> holders) {
    return holders.size() > 1
        && behind(rows, holders).stream().anyMatch(each -> isPaused(rows, each));
  }

  /** Whether the retention of this entry is paused. */
  public static boolean isPaused(RowSource rows, FileId entry) {
    return rows.rows(NamespaceTables.RETENTIONS_PAUSED).get(entry) != null;
  }

  /**
   * Returns the retentions that may apply in the place of that of the first entry. None applies
   * from above an administrator's retention.
   */
  private static List<FileId> behind(RowSource rows, List<FileRow> lineage) {
    List<FileId> found = new ArrayList<>();
    for (FileRow each : lineage) {
      if (rows.rows(NamespaceTables.RETENTION).get(each.id()) != null) {
        found.add(each.id());
        if (rows.rows(NamespaceTables.RETENTION_USERS).get(each.id()) == null) {
          break;
        }
      }
    }
    return found.stream().skip(1).toList();
  }

  /**
   * Returns the paths of the directories whose retentions are paused, without those in the trash.
   */
  public static List<String> paths(RowSource rows) {
    FileTree tree = new FileTree(rows);
    return Scans.keys(
            rows.rows(NamespaceTables.RETENTIONS_PAUSED).scan(null, null), Integer.MAX_VALUE)
        .stream()
        .map(tree::pathOf)
        .filter(Objects::nonNull)
        .toList();
  }
}
