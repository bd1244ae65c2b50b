package io.oncefs.master.core.mirror;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.tiers.KeyIndex;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.tables.Cursor;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.tier.Tier;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Finds the data in a mirror that its source's policies encrypt, and this cluster's do not. It only
 * reads the tables, so a warning ends together with its cause.
 */
public final class EncryptionWarnings {
  private final RowSource rows;
  private final FileTree tree;
  private final PropertyIndex properties;
  private final KeyIndex keys;
  private final FileId root;

  /** Creates the check of the mirror with this directory. */
  public EncryptionWarnings(RowSource rows, FileId root) {
    this.rows = rows;
    this.tree = new FileTree(rows);
    this.properties = new PropertyIndex(rows);
    this.keys = new KeyIndex(rows);
    this.root = root;
  }

  /**
   * Describes one such path, and prefers one that is exposed in a tier. Returns the empty text if
   * there is none.
   */
  public String describe() {
    return first(
            MirrorTables.UNMET_POLICIES,
            wanted -> !wanted.key().isEmpty(),
            (row, wanted) -> exposure(row))
        .or(() -> first(MirrorTables.OWN_POLICIES, own -> true, (row, own) -> exposure(row)))
        .or(() -> first(MirrorTables.UNMET_POLICIES, this::lacksKey, this::missingKey))
        .or(() -> first(NamespaceTables.SNAPSHOT_POLICIES, this::lacksKey, this::missingKey))
        .orElse("");
  }

  private <V> Optional<String> first(
      TableSpec<FileId, V> table,
      Predicate<V> relevant,
      BiFunction<FileRow, V, Optional<String>> check) {
    Optional<String> warning = Optional.empty();
    try (Cursor<FileId, V> cursor = rows.rows(table).scan(null, null)) {
      while (warning.isEmpty() && cursor.next()) {
        FileRow row = relevant.test(cursor.value()) ? tree.row(cursor.key()) : null;
        if (row != null && tree.lineage(row).stream().anyMatch(each -> each.id().equals(root))) {
          warning = check.apply(row, cursor.value());
        }
      }
    }
    return warning;
  }

  private boolean lacksKey(Policy policy) {
    return !policy.key().isEmpty() && keys.current(policy.key()) == null;
  }

  private boolean hasOwnPolicy(FileRow row) {
    return rows.rows(MirrorTables.OWN_POLICIES).get(row.id()) != null;
  }

  /** A policy that was set on this site replaces the source's, so that its key is not needed. */
  private Optional<String> missingKey(FileRow row, Policy wanted) {
    return hasOwnPolicy(row)
        ? Optional.empty()
        : Optional.of(
            "this cluster lacks the key "
                + wanted.key()
                + ", which the source's policy for "
                + tree.pathOf(row.id())
                + " names; create it with `oncefs key create "
                + wanted.key()
                + "`");
  }

  private Optional<String> exposure(FileRow row) {
    PropertyIndex.AppliedPolicy applied = properties.policy(row);
    if (applied == null
        || !applied.policy().key().isEmpty()
        || applied.policy().tier().equals(Tier.REPLICATED)) {
      return Optional.empty();
    }
    String key = sourceKey(row);
    return key.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the source encrypts "
                + tree.pathOf(row.id())
                + " with the key "
                + key
                + ", but this cluster's policy on "
                + tree.pathOf(applied.setOn())
                + " moves it to "
                + applied.policy().tier()
                + " without encryption");
  }

  /** Returns the key of the nearest policy that came from the source; empty if it has none. */
  private String sourceKey(FileRow row) {
    for (FileRow each : tree.lineage(row)) {
      Policy wanted = rows.rows(MirrorTables.UNMET_POLICIES).get(each.id());
      if (wanted == null && !hasOwnPolicy(each)) {
        wanted = rows.rows(NamespaceTables.POLICIES).get(each.id());
      }
      if (wanted != null) {
        return wanted.key();
      } else if (each.id().equals(root)) {
        break;
      }
    }
    return "";
  }
}
