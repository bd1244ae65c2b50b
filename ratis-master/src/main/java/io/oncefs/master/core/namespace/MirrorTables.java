package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Keys;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.log.codec.MirrorCodecs;
import io.oncefs.master.log.codec.TierCodecs;
import io.oncefs.master.model.row.CopyRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.LateRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.master.tables.KeyCodecs;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.mirror.MirrorStatus;
import java.util.List;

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

  /**
   * The copies that a mirror continues without. This and the next tables came with feature level 9.
   */
  public static final TableSpec<SourceKey, LateRow> LATE =
      new TableSpec<>("mirror-copies-late", BY_SOURCE.keys(), MirrorCodecs.LATE);

  /**
   * The entries of a reversed mirror's old tree that its source has too, by their own ids. The
   * value is the length up to which a file is equal.
   */
  public static final TableSpec<SourceKey, Long> REUSED =
      new TableSpec<>("mirror-reused", BY_SOURCE.keys(), Keys.NUMBER);

  /** The directories whose quotas were set on this site, and take precedence over a source's. */
  public static final TableSpec<FileId, Present> OWN_QUOTAS =
      new TableSpec<>("mirror-own-quotas", Keys.FILE, Keys.PRESENT);

  /** The same for storage policies. */
  public static final TableSpec<FileId, Present> OWN_POLICIES =
      new TableSpec<>("mirror-own-policies", Keys.FILE, Keys.PRESENT);

  /** The sources' storage policies that their copies do not have. */
  public static final TableSpec<FileId, FileProperties.Policy> UNMET_POLICIES =
      new TableSpec<>("mirror-unmet-policies", Keys.FILE, TierCodecs.POLICY);

  /**
   * The ids of the mirrors that were promoted while their copy was incomplete. It came with feature
   * level 12.
   */
  public static final TableSpec<Long, Present> FORCED =
      new TableSpec<>("mirrors-forced", KeyCodecs.unsignedLong(), Keys.PRESENT);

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
    if (!row.directory()) {
      deleteCopy(tables, row.id());
    }
    if (counters.supports(FeatureLevel.V9)) {
      for (TableSpec<FileId, ?> each : List.of(OWN_QUOTAS, OWN_POLICIES, UNMET_POLICIES)) {
        deleteIfPresent(tables, each, row.id());
      }
    }
  }

  /** Deletes the rows that make a file a copy, if it is one. */
  public static void deleteCopy(TableSource tables, FileId file) {
    CopyRow copy = tables.table(COPIES).get(file);
    if (copy != null) {
      tables.table(COPIES).delete(file);
      SourceKey key = new SourceKey(copy.mirror(), copy.source().value());
      if (file.equals(tables.table(BY_SOURCE).get(key))) {
        tables.table(BY_SOURCE).delete(key);
        tables.table(ACTIVE).delete(key);
        deleteIfPresent(tables, LATE, key);
      }
    }
  }

  /** Deletes a row, without leaving a tombstone where there was none. */
  public static <K> void deleteIfPresent(TableSource tables, TableSpec<K, ?> table, K key) {
    if (tables.table(table).get(key) != null) {
      tables.table(table).delete(key);
    }
  }
}
