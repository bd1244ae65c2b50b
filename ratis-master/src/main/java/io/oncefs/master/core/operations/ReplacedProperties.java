package io.oncefs.master.core.operations;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.RetentionRow;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Policy;

/** Passes the properties that protect a file's bytes on to the file that replaces it. */
final class ReplacedProperties {
  private ReplacedProperties() {}

  /**
   * Gives a file the storage policy and the retention that were set on the one that it has
   * replaced, unless it has its own. A retention is passed on only if it keeps no less than that of
   * the directory.
   *
   * @param file its row at the new path
   */
  static void passOn(FileId replaced, FileRow file, OperationContext context) {
    if (!context.counters().supports(FeatureLevel.V9)) {
      return;
    }
    Namespace namespace = context.namespace();
    TableSource tables = namespace.tables();
    Policy policy = tables.table(NamespaceTables.POLICIES).get(replaced);
    // The policy that a copy has got for its key concerns only the bytes of that copy.
    if (policy != null
        && tables.table(NamespaceTables.KEEPS_KEY).get(replaced) == null
        && tables.table(NamespaceTables.POLICIES).get(file.id()) == null) {
      namespace.set(NamespaceTables.POLICIES, file.id(), policy);
    }
    RetentionRow retention = tables.table(NamespaceTables.RETENTION).get(replaced);
    // The retentions of a mirror come from its source.
    if (retention != null
        && tables.table(NamespaceTables.RETENTION).get(file.id()) == null
        && new MirrorIndex(tables::table).enclosing(file) == null
        && namespace
            .properties()
            .keepsAtLeastAsMuch(
                retention.retention(), namespace.tree().existing(Namespace.parentOf(file)))) {
      namespace.set(NamespaceTables.RETENTION, file.id(), retention);
      namespace.set(
          NamespaceTables.RETENTION_USERS,
          file.id(),
          tables.table(NamespaceTables.RETENTION_USERS).get(replaced));
    }
  }
}
