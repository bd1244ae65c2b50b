package io.oncefs.master.core.snapshots;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Keys;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.log.codec.FileRowCodecs;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.DirectoryCopy;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.MasterReply.Failed.Code;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads how far the snapshot that is being built has come. At most one is built at a time. */
public final class SnapshotProgress {
  /** The directories whose entries are not all copied yet, by the id of the original. */
  static final TableSpec<FileId, DirectoryCopy> PENDING =
      new TableSpec<>("snapshot-pending", Keys.FILE, FileRowCodecs.DIRECTORY_COPY);

  /**
   * Files and directories that were changed after the snapshot began, and so must not be copied any
   * more.
   */
  static final TableSpec<FileId, Present> CHANGED =
      new TableSpec<>("snapshot-changed", Keys.FILE, Keys.PRESENT);

  private final RowSource source;

  public SnapshotProgress(RowSource source) {
    this.source = source;
  }

  /** Returns the top directory of the snapshot that is being built, or null if there is none. */
  public @Nullable FileId building() {
    long id = Counters.read(source, Counter.BUILDING_SNAPSHOT);
    return id == 0 ? null : new FileId(id);
  }

  /** Returns whether the snapshot that is being built was deleted. */
  boolean isAbandoned() {
    FileId root = building();
    return root != null && source.rows(NamespaceTables.SNAPSHOTS).get(root) == null;
  }

  /**
   * Returns whether directories remain to be copied. Deleted trees must not be cleared away until
   * then.
   */
  public boolean isCopying() {
    return building() != null && !Scans.keys(source.rows(PENDING).scan(null, null), 1).isEmpty();
  }

  /** Returns some of the open chunks that must be sealed before the snapshot is complete. */
  public List<ChunkId> awaitedChunks(int max) {
    return Scans.keys(source.rows(ChunkTables.AWAITED).scan(null, null), max);
  }

  /** Returns whether {@link ProcessResult.ContinueSnapshot} has work to do. */
  public boolean canContinue() {
    return building() != null && (isAbandoned() || isCopying() || awaitedChunks(1).isEmpty());
  }

  /** Refuses to read a row of a snapshot that is not complete; null for every other row. */
  public @Nullable Refused refusalToRead(FileRow row, String path) {
    FileId root = row.isInSnapshot() ? building() : null;
    return root != null
            && new FileTree(source).lineage(row).stream().anyMatch(each -> each.id().equals(root))
        ? new Refused(Code.UNAVAILABLE, "the snapshot at " + path + " is still being created")
        : null;
  }

  /** Returns whether the snapshot may still copy a file, or waits for the file's tail. */
  public boolean awaits(FileRow file) {
    ChunkId tail = file.tail();
    return (tail != null && source.rows(ChunkTables.AWAITED).get(tail) != null)
        || new FileTree(source)
            .lineage(file).stream().anyMatch(each -> source.rows(PENDING).get(each.id()) != null);
  }
}
