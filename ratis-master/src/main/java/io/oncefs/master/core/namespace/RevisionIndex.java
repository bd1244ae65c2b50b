package io.oncefs.master.core.namespace;

import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.file.Revisions;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@link Revisions} of files, and decides when a new one begins.
 *
 * <p>A metadata restore does not visit the files. It raises the ids above all earlier ones, and a
 * file from before it begins a revision when it next grows. That revision takes its number from
 * above the raised ids too, so the lost masters cannot have used it.
 *
 * <p>A mirror's copy has the revisions of its source. After the promotion, it also begins a
 * revision when it next grows. That number skips a gap, so the source cannot have used it.
 */
public final class RevisionIndex {
  private final RowSource source;

  /** The first id after the last restore; 0 if there was none, or if revisions are not recorded. */
  private final long restoredBelow;

  private final long gap;

  public RevisionIndex(RowSource source) {
    this.gap = Counters.read(source, Counter.REVISION_GAP);
    this.source = source;
    long firstId = Counters.read(source, Counter.SPARED_TO);
    this.restoredBelow =
        firstId > 0 && Counters.level(source).includes(FeatureLevel.V9) ? firstId : 0;
  }

  public Revisions of(FileRow row) {
    boolean restored = row.id().value() < restoredBelow;
    if (row.directory() || (!restored && gap == 0 && row.edits().truncations().count() == 0)) {
      return Revisions.NONE;
    }
    Revisions stored =
        Objects.requireNonNullElse(
            source.rows(NamespaceTables.REVISIONS).get(row.id()), Revisions.NONE);
    return restored && stored.latest() <= restoredBelow
        ? new Revisions(stored.entries(), true, stored.origin())
        : stored;
  }

  /** Returns how many revisions a file has begun since the last restore, up to two. */
  public int revisionsSinceRestore(FileRow row) {
    long since = restoredBelow == 0 ? 0 : Math.max(0, of(row).latest() - restoredBelow);
    return since > 0 && since == gap ? 1 : (int) Math.min(2, since);
  }

  /** Returns the complete status of the row at a path. */
  public FileStatus status(String path, FileRow row) {
    return FileTree.status(path, row).with(of(row));
  }

  /** Returns a file's revisions after a change of its row, or null if they stay the same. */
  @Nullable Revisions after(FileRow before, FileRow after) {
    long truncations = before.edits().truncations().count();
    boolean cut = after.edits().truncations().count() > truncations;
    // The chunk that was open at a restore is the same chunk for the lost and the restored masters.
    boolean grows =
        !before.openTail() && (after.openTail() || after.sealedLength() > before.sealedLength());
    if (!cut && !grows) {
      return null;
    }
    Revisions known = of(before);
    boolean inherited = known.origin() != 0 && known.pending();
    if (inherited && !cut && new MirrorIndex(source).enclosing(after) != null) {
      return null;
    }
    long number =
        Math.max(Math.max(known.latest(), truncations), restoredBelow) + (inherited ? gap : 1);
    return cut || known.pending()
        ? known.then(
            new Revisions.Entry(number, Math.min(before.sealedLength(), after.sealedLength())))
        : null;
  }
}
