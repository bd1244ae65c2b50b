package io.oncefs.master.core.namespace;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.MirrorTables.SourceKey;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.CopyRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.LateRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.mirror.MirrorCopy;
import io.oncefs.protocol.mirror.MirrorRefusals;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.SiteLocalPaths;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables of mirrors, and keeps everybody but the mirror from changing a mirrored tree.
 */
public final class MirrorIndex {

  private final RowSource rows;
  private final FileTree tree;

  public MirrorIndex(RowSource rows) {
    this.rows = rows;
    this.tree = new FileTree(rows);
  }

  /** A mirror and its directory. */
  public record Enclosing(FileId directory, MirrorRow row) {}

  /** Returns whether the cluster has a mirror that is not promoted. */
  public boolean hasMirrors() {
    return Counters.read(rows, Counter.MIRRORS) > 0;
  }

  /** Returns the mirror at or above a row, or null if there is none or it is promoted. */
  public @Nullable Enclosing enclosing(FileRow row) {
    List<FileRow> lineage = hasMirrors() ? tree.lineage(row) : List.of();
    for (FileRow each : isDiverged(lineage) ? List.<FileRow>of() : lineage) {
      MirrorRow mirror = each.directory() ? rows.rows(MirrorTables.MIRRORS).get(each.id()) : null;
      if (mirror != null && mirror.phase() != MirrorStatus.Phase.PROMOTED) {
        return new Enclosing(each.id(), mirror);
      }
    }
    return null;
  }

  /** Returns whether a row lies in the directory of diverged data. */
  public boolean isDiverged(FileRow row) {
    return tree.hasChild(FileRow.ROOT, SiteLocalPaths.DIVERGED) && isDiverged(tree.lineage(row));
  }

  private boolean isDiverged(List<FileRow> lineage) {
    FileRow top = lineage.size() < 2 ? null : lineage.get(lineage.size() - 2);
    return top != null
        && top.name().equals(SiteLocalPaths.DIVERGED)
        && FileRow.ROOT.equals(top.parent())
        && Counters.level(rows).includes(FeatureLevel.V9);
  }

  /**
   * Returns the refusal to change a row in a mirror, or in an old tree that a mirror still needs;
   * otherwise null.
   */
  public @Nullable Refused refusalToChange(FileRow row) {
    Enclosing mirror = enclosing(row);
    return mirror != null
        ? readOnly(mirror)
        : isDiverged(row)
            ? refusalDuringReversal(new FilePath(String.valueOf(tree.pathOf(row.id()))))
            : null;
  }

  private @Nullable Refused refusalDuringReversal(FilePath path) {
    for (MirrorStatus each : all()) {
      String old = each.details().diverged();
      if (each.details().stage().isReversing()
          && !old.isEmpty()
          && (path.isWithin(new FilePath(old)) || new FilePath(old).isWithin(path))) {
        return new Refused(
            Code.READ_ONLY,
            old + " is read-only until the first copy into " + each.path() + " is complete");
      }
    }
    return null;
  }

  /** A writer that still runs after a failover would otherwise append where nobody reads. */
  private @Nullable Refused refusalIfDiverged(@Nullable FileRow file) {
    return file != null && isDiverged(file)
        ? new Refused(
            Code.READ_ONLY, MirrorRefusals.ofDivergedFile(String.valueOf(tree.pathOf(file.id()))))
        : null;
  }

  /**
   * Returns the refusal to move or delete a directory above a mirror; null if there is none below
   * it.
   */
  public @Nullable Refused refusalToRemove(PathWalk walk) {
    for (MirrorStatus each :
        walk.found() != null && walk.deepest().directory() ? all() : List.<MirrorStatus>of()) {
      if (each.phase() != MirrorStatus.Phase.PROMOTED
          && new FilePath(each.path()).isWithin(walk.path())) {
        return readOnly(each.path(), each.details().stage());
      }
    }
    return null;
  }

  /**
   * Returns the refusal to append to a file in a mirror, unless the transaction is the mirror's.
   */
  public @Nullable Refused refusalToCommit(FileId file, long transaction) {
    FileRow row = tree.row(file);
    Enclosing mirror = row == null ? null : enclosing(row);
    if (mirror == null) {
      return refusalIfDiverged(row);
    }
    MirrorRow.Pending pending = mirror.row().pending();
    return pending != null && pending.transaction() == transaction ? null : readOnly(mirror);
  }

  /** Returns the refusal to open a tail in a mirror, unless the file is an active copy. */
  public @Nullable Refused refusalToGrow(FileRow file) {
    Enclosing mirror = enclosing(file);
    if (mirror == null) {
      return refusalIfDiverged(file);
    }
    Refused former =
        Counters.level(rows).includes(FeatureLevel.V10) ? refusalOfFormerCopy(file) : null;
    if (former != null) {
      return former;
    }
    CopyRow copy = rows.rows(MirrorTables.COPIES).get(file.id());
    return mirror.row().isRunning()
            && copy != null
            && rows.rows(MirrorTables.ACTIVE)
                    .get(new SourceKey(copy.mirror(), copy.source().value()))
                != null
        ? null
        : readOnly(mirror);
  }

  /**
   * Returns the refusal to open a tail in a frozen tree for the copy of an earlier mirror. Such a
   * copy stays marked as active if its mirror was promoted in a failover.
   */
  private @Nullable Refused refusalOfFormerCopy(FileRow file) {
    Enclosing mirror = enclosing(file);
    CopyRow copy = mirror == null ? null : rows.rows(MirrorTables.COPIES).get(file.id());
    return mirror != null && copy != null && copy.mirror() != mirror.row().id()
        ? readOnly(mirror)
        : null;
  }

  /**
   * Whether a mirror's copies get their sources' revisions, quotas, policies and snapshots. That is
   * so unless a site was last seen below feature level 9.
   */
  public static boolean inherits(MirrorRow row) {
    SourceCluster cluster = row.pairing().cluster();
    return cluster != null && cluster.level() >= FeatureLevel.V9.number();
  }

  private Refused readOnly(Enclosing mirror) {
    return readOnly(String.valueOf(tree.pathOf(mirror.directory())), mirror.row().stage());
  }

  private static Refused readOnly(String path, SwitchStage stage) {
    return new Refused(Code.READ_ONLY, MirrorRefusals.ofTree(path, stage));
  }

  /** Returns the {@link io.oncefs.protocol.ChunkDescription#mirrorVersion} of a file's tail. */
  public long versionOf(FileId file) {
    CopyRow copy = hasMirrors() ? rows.rows(MirrorTables.COPIES).get(file) : null;
    return copy != null && contains(copy.mirror(), tree.existing(file))
        ? ChunkRequest.Replay.versionAfter(copy.truncations())
        : 0;
  }

  /** Returns whether a row lies in the tree of the mirror with an id. */
  public boolean contains(long mirror, FileRow file) {
    Enclosing enclosing = enclosing(file);
    return enclosing != null && enclosing.row().id() == mirror;
  }

  /** Returns the newest copy of a source file, or null if there is none. */
  public @Nullable MirrorCopy copyOf(long mirror, FileId source) {
    FileId id = rows.rows(MirrorTables.BY_SOURCE).get(new SourceKey(mirror, source.value()));
    if (id == null) {
      return null;
    }
    CopyRow copy = Objects.requireNonNull(rows.rows(MirrorTables.COPIES).get(id));
    FileRow file = tree.existing(id);
    LateRow late = rows.rows(MirrorTables.LATE).get(new SourceKey(mirror, source.value()));
    FileId awaited = late == null ? null : late.directory();
    FileRow directory = awaited == null ? file : tree.row(awaited);
    FileRow former = formerOf(copy);
    ChunkId last = file.lastChunk();
    return new MirrorCopy(
        source,
        new RevisionIndex(rows).status("", file),
        copy.truncations(),
        copy.settledChunk(),
        !contains(mirror, file) || directory == null || !contains(mirror, directory),
        new MirrorCopy.State(
            late != null,
            awaited != null,
            former == null ? -1 : former.edits().firstOffset(),
            file.edits().truncations().count(),
            last == null ? 0 : last.value()));
  }

  /** Returns the old tree's file whose bytes a copy has yet to reuse, or null if there is none. */
  public @Nullable FileRow formerOf(CopyRow copy) {
    FileId id = copy.former();
    FileRow former = id == null ? null : tree.row(id);
    return former != null && isDiverged(former) ? former : null;
  }

  /** Returns the sources of the copies that a mirror continues without. */
  public List<FileId> late(long mirror, int max) {
    return sources(MirrorTables.LATE, mirror, 0, max);
  }

  private List<FileId> sources(
      TableSpec<SourceKey, ?> table, long mirror, long startAfter, int max) {
    return Scans.keys(
            rows.rows(table)
                .scan(new SourceKey(mirror, startAfter + 1), new SourceKey(mirror + 1, 0)),
            max)
        .stream()
        .map(each -> new FileId(each.source()))
        .toList();
  }

  /** Returns a mirror's copies, by the ascending ids of their sources. */
  public List<MirrorCopy> copies(long mirror, long startAfter, int max) {
    return copiesOf(mirror, sources(MirrorTables.BY_SOURCE, mirror, startAfter, max));
  }

  private List<MirrorCopy> copiesOf(long mirror, List<FileId> sources) {
    return sources.stream().map(each -> Objects.requireNonNull(copyOf(mirror, each))).toList();
  }

  /** Returns the copies that are not settled, by the ascending ids of their sources. */
  public List<MirrorCopy> active(long mirror, long startAfter, int max) {
    return copiesOf(mirror, sources(MirrorTables.ACTIVE, mirror, startAfter, max));
  }

  /** Returns the mirror whose directory is at a valid path, or null if there is none. */
  public @Nullable Enclosing at(String path) {
    FileRow directory = tree.walk(new FilePath(path)).found();
    MirrorRow row = directory == null ? null : rows.rows(MirrorTables.MIRRORS).get(directory.id());
    return directory == null || row == null ? null : new Enclosing(directory.id(), row);
  }

  /** Returns the refusal for a path that is not the directory of a mirror. */
  public static Refused noMirror(String path) {
    return new Refused(
        Code.NOT_FOUND, path + " is not the directory of a mirror; see `oncefs mirror status`");
  }

  /** Returns the status of every mirror that has a path. */
  public List<MirrorStatus> all() {
    List<MirrorStatus> all = new ArrayList<>();
    for (FileId each :
        Scans.keys(rows.rows(MirrorTables.MIRRORS).scan(null, null), Integer.MAX_VALUE)) {
      String path = tree.pathOf(each);
      if (path != null) {
        all.add(status(path, Objects.requireNonNull(rows.rows(MirrorTables.MIRRORS).get(each))));
      }
    }
    return all;
  }

  /** Builds the status of the mirror at this path. */
  public MirrorStatus status(String path, MirrorRow row) {
    FileId diverged = row.pairing().diverged();
    MirrorRow.Health health = row.health();
    return new MirrorStatus(
        path,
        row.source(),
        row.phase(),
        row.progress(),
        row.lease().renewed().wallMillis(),
        row.health().currentMillis(),
        row.health().skippedBytes(),
        row.health().skippedEntries(),
        health.problem().isEmpty() ? health.fileProblem() : health.problem(),
        MirrorStatus.UNKNOWN,
        new MirrorStatus.Details(
            row.id(),
            inherits(row) ? row.pairing().cluster() : null,
            row.stage(),
            row.pairing().sourceMirror(),
            diverged == null ? "" : Objects.requireNonNullElse(tree.pathOf(diverged), ""),
            !late(row.id(), 1).isEmpty(),
            List.of(),
            ""));
  }
}
