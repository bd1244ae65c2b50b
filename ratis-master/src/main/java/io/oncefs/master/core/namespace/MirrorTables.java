package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Keys;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.log.codec.MirrorCodecs;
import io.oncefs.master.model.row.CopyRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.master.tables.KeyCodecs;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.mirror.MirrorStatus;

/** Defines the tables of mirrors, on their target cluster. */
public final class MirrorTables {
  /**
   * The mirrors by their directories. A promoted one stays, so that no process attaches to it
   * again.
   */
  public static final TableSpec<FileId, MirrorRow> MIRRORS =
      new TableSpec<>("mirrors", Keys.FILE, MirrorCodecs.MIRROR);

  /** The files that a mirror has created. */
  public static final TableSpec<FileId, CopyRow> COPIES =
      new TableSpec<>("mirror-copies", Keys.FILE, MirrorCodecs.COPY);

  /** The newest copy of each source file. */
  public static final TableSpec<SourceKey, FileId> BY_SOURCE =
      new TableSpec<>(
          "mirror-copies-by-source",
          KeyCodecs.pair(
              KeyCodecs.unsignedLong(),
              KeyCodecs.unsignedLong(),
              SourceKey::new,
              SourceKey::mirror,
              SourceKey::source),
          NamespaceTables.FILE_VALUE);

  /** The copies that are not settled. No other copy has an open tail. */
  public static final TableSpec<SourceKey, Present> ACTIVE =
      new TableSpec<>("mirror-copies-active", BY_SOURCE.keys(), Keys.PRESENT);

  /** The directory of the mirror that last recorded a sequence of each transaction name. */
  public static final TableSpec<String, FileId> NAMES =
      new TableSpec<>("mirror-names", KeyCodecs.text(), NamespaceTables.FILE_VALUE);

  private MirrorTables() {}

  /** Identifies a source file in one mirror. */
  public record SourceKey(long mirror, long source) {}

  /** Deletes the rows of a file or directory that is being reclaimed. */
  static void delete(TableSource tables, Counters counters, FileRow row) {
    MirrorRow mirror = row.directory() ? tables.table(MIRRORS).get(row.id()) : null;
    if (mirror != null) {
      tables.table(MIRRORS).delete(row.id());
      counters.add(Counter.MIRRORS, mirror.phase() == MirrorStatus.Phase.PROMOTED ? 0 : -1);
    }
    CopyRow copy = row.directory() ? null : tables.table(COPIES).get(row.id());
    if (copy != null) {
      tables.table(COPIES).delete(row.id());
      SourceKey key = new SourceKey(copy.mirror(), copy.source().value());
      if (row.id().equals(tables.table(BY_SOURCE).get(key))) {
        tables.table(BY_SOURCE).delete(key);
        tables.table(ACTIVE).delete(key);
      }
    }
  }
}
