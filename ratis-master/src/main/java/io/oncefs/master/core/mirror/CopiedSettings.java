package io.oncefs.master.core.mirror;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.SnapshotRow;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.FileProperties.Saved;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.mirror.BucketRuleFiles;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.tier.Tier;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives the entries of a mirror the quotas, storage policies and snapshots of their sources, and
 * their buckets the same rules.
 */
final class CopiedSettings {
  private static final int RETRIES_MAX = 100;

  private final MirroredTree tree;
  private final Namespace namespace;
  private final TableSource tables;
  private final RequestId request;

  CopiedSettings(MirroredTree tree, Namespace namespace, RequestId request) {
    this.tree = tree;
    this.namespace = namespace;
    this.tables = namespace.tables();
    this.request = request;
  }

  /** Marks the quotas and policies that the tree has so far as this site's own. */
  void keepOwn() {
    keepOwn(NamespaceTables.QUOTAS, MirrorTables.OWN_QUOTAS);
    keepOwn(NamespaceTables.POLICIES, MirrorTables.OWN_POLICIES);
  }

  private void keepOwn(TableSpec<FileId, ?> settings, TableSpec<FileId, Present> own) {
    for (FileId each : Scans.keys(tables.table(settings).scan(null, null), Integer.MAX_VALUE)) {
      if (tree.contains(each)) {
        namespace.set(own, each, Present.HERE);
      }
    }
  }

  void apply(String path, EntryState.Extras wanted) throws StepRefused {
    FileRow row = tree.existing(path);
    if (row.directory()
        && tables.table(MirrorTables.OWN_QUOTAS).get(row.id()) == null
        && !Objects.equals(wanted.quota(), tables.table(NamespaceTables.QUOTAS).get(row.id()))) {
      tree.run(new FileChange.SetQuota(request, path, wanted.quota()));
    }
    setPolicy(path, row.id(), wanted.policy());
    EntryState.InSnapshot snapshot = wanted.snapshot();
    if (snapshot != null) {
      addToSnapshot(row.id(), snapshot);
    }
  }

  /**
   * If this site lacks the tier or the key, a policy with a key keeps the chunks replicated. A
   * policy from above might otherwise upload them unencrypted.
   */
  private void setPolicy(String path, FileId entry, @Nullable Policy wanted) throws StepRefused {
    boolean own = tables.table(MirrorTables.OWN_POLICIES).get(entry) != null;
    if (wanted != null && (own || !trySetPolicy(path, entry, wanted))) {
      namespace.set(MirrorTables.UNMET_POLICIES, entry, wanted);
      if (!own) {
        requirePolicy(path, entry, wanted.key().isEmpty() ? null : new Policy(Tier.REPLICATED, 0));
      }
      return;
    }
    MirrorTables.deleteIfPresent(tables, MirrorTables.UNMET_POLICIES, entry);
    if (!own) {
      requirePolicy(path, entry, wanted);
    }
  }

  private void requirePolicy(String path, FileId entry, @Nullable Policy policy)
      throws StepRefused {
    if (!Objects.equals(policy, tables.table(NamespaceTables.POLICIES).get(entry))) {
      tree.run(new FileChange.SetPolicy(request, path, policy));
    }
  }

  private boolean trySetPolicy(String path, FileId entry, Policy policy) {
    try {
      requirePolicy(path, entry, policy);
      return true;
    } catch (StepRefused lacking) {
      return false;
    }
  }

  /** Sets the policies whose tiers or keys this site has got since they were copied. */
  void retryPolicies() {
    for (FileId each :
        Scans.keys(tables.table(MirrorTables.UNMET_POLICIES).scan(null, null), RETRIES_MAX)) {
      if (tree.contains(each)
          && tables.table(MirrorTables.OWN_POLICIES).get(each) == null
          && trySetPolicy(
              Objects.requireNonNull(namespace.tree().pathOf(each)),
              each,
              Objects.requireNonNull(tables.table(MirrorTables.UNMET_POLICIES).get(each)))) {
        namespace.set(MirrorTables.UNMET_POLICIES, each, null);
      }
    }
  }

  private void addToSnapshot(FileId entry, EntryState.InSnapshot snapshot) {
    Saved saved = snapshot.saved();
    if (saved != null) {
      namespace.set(NamespaceTables.SAVED_PROPERTIES, entry, forThisLevel(saved));
    }
    if (!snapshot.source().isEmpty()) {
      namespace.set(
          NamespaceTables.SNAPSHOTS,
          entry,
          new SnapshotRow(snapshot.source(), snapshot.createdMillis()));
      namespace.set(NamespaceTables.SNAPSHOT_POLICIES, entry, snapshot.keyPolicy());
      namespace.recordArrival(null, namespace.tree().existing(entry));
      makeReadOnly(namespace.tree().existing(entry));
    }
  }

  private Saved forThisLevel(Saved given) {
    Saved saved =
        Counters.level(tables::table).includes(FeatureLevel.V12)
            ? given
            : given.withPermission(null);
    Retention retention = saved.retention();
    return retention == null || Counters.level(tables::table).includes(FeatureLevel.V11)
        ? saved
        : new Saved(
            saved.finished(),
            retention.limits(),
            saved.retentionUser(),
            saved.quota(),
            saved.policy(),
            null);
  }

  /**
   * Makes a directory or a finished file a part of the snapshot that it lies in, if there is one.
   */
  void joinSnapshot(FileId entry) {
    FileRow row = namespace.tree().existing(entry);
    FileId parent = row.parent();
    if (parent != null
        && namespace.tree().existing(parent).isInSnapshot()
        && (row.directory() || row.edits().access() == Access.FINISHED)) {
      makeReadOnly(row);
    }
  }

  private void makeReadOnly(FileRow row) {
    namespace.put(row.with(row.edits().with(Access.SNAPSHOT)));
  }

  /** Creates, changes or deletes the file that holds some rules of a bucket. */
  void setRules(FileRow bucket, MirrorStep.SetRules step) throws StepRefused {
    FilePath path =
        new FilePath(
            BucketRuleFiles.directory(step.secure())
                + "/"
                + bucket.id().value()
                + "."
                + step.kind());
    FileRow before = tree.find(path.text());
    if (before != null && !before.directory()) {
      tree.destroy(before);
    }
    for (int depth = 1; !step.attributes().isEmpty() && depth <= path.names().size(); depth++) {
      String each = path.prefix(depth);
      if (tree.find(each) == null) {
        tree.run(
            each.equals(path.text())
                ? new MasterRequest.CreateFile(
                    request, each, new FileOptions(1, 1, Limits.CHUNK_BYTES_MIN), false, true)
                : new MasterRequest.MakeDirectory(request, each, false));
        namespace.set(
            NamespaceTables.PERMISSIONS,
            tree.existing(each).id(),
            step.permissions().get(depth - 1));
      }
    }
    if (!step.attributes().isEmpty()) {
      tree.run(new FileChange.SetAttributes(request, path.text(), step.attributes(), List.of()));
    }
  }
}
