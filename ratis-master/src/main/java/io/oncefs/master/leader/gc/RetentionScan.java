package io.oncefs.master.leader.gc;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.FileExtent;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.LockIndex;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.RetentionRow;
import io.oncefs.master.tables.Rows;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.file.TreeLock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Visits the files that have a retention, a bounded number at a time, and decides what has expired.
 *
 * <p>A round starts a walk of each tree that has a retention. A walk that does not end in its first
 * turn takes turns with the other such walks, and with later rounds. So a large tree delays no
 * small one.
 */
final class RetentionScan {
  /** Extents of one file that one decision considers. */
  private static final int EXTENTS_MAX = 500;

  /**
   * A tail is sealed after this fraction of the maximum age, so no byte stays much longer than that
   * age.
   */
  private static final int TAILS_PER_AGE = 4;

  private static final long TAIL_MILLIS_MIN = 1_000;

  /** The entries that one tree may visit before it is another's turn. */
  private static final int TURN = 250;

  private record Visit(FileId directory, String after) {}

  private record Walk(FileId root, Deque<Visit> directories, Witnesses witnesses) {}

  /** The commands and seals that one call found to be due. */
  record Work(List<Command> commands, List<ChunkId> seals) {}

  private final long lockGraceMillis;

  /** The unfinished walks by their roots, in the order of their next turns. */
  private final Map<FileId, Walk> walks = new LinkedHashMap<>();

  /** Null between rounds. */
  private @Nullable FileId nextRoot;

  /** The entries that rounds have visited beyond those of the unfinished walks. */
  private int lead;

  /**
   * @param lockGraceMillis how long nothing expires in a tree after its lock was weakened
   */
  RetentionScan(long lockGraceMillis) {
    this.lockGraceMillis = lockGraceMillis;
  }

  /** Starts a round unless one is running, and then does what {@link #resume} does. */
  Work next(RowSource rows, long clusterTimeMillis, int max) {
    if (nextRoot == null) {
      nextRoot = FileRow.ROOT;
    }
    return resume(rows, clusterTimeMillis, max);
  }

  /** Visits about {@code max} entries, or fewer if nothing is unfinished. */
  Work resume(RowSource rows, long clusterTimeMillis, int max) {
    Work work = new Work(new ArrayList<>(), new ArrayList<>());
    int left = max;
    while (left > 0 && isUnfinished()) {
      int turn = Math.min(left, TURN);
      FileId from = nextRoot;
      if (walks.isEmpty() || from == null) {
        lead = 0;
      }
      int visited;
      if (from != null && lead <= 0) {
        visited = startWalk(rows, from, clusterTimeMillis, turn, work);
        lead += visited;
      } else {
        Walk walk = walks.values().iterator().next();
        walks.remove(walk.root());
        visited = continueWalk(rows, walk, clusterTimeMillis, turn, work);
        lead -= visited;
      }
      left -= visited;
    }
    return work;
  }

  boolean isUnfinished() {
    return nextRoot != null || !walks.isEmpty();
  }

  private int startWalk(RowSource rows, FileId from, long clusterTimeMillis, int max, Work work) {
    List<FileId> roots = Scans.keys(rows.rows(NamespaceTables.RETENTION).scan(from, null), 1);
    if (roots.isEmpty()) {
      nextRoot = null;
      return 0;
    }
    FileId root = roots.get(0);
    nextRoot = new FileId(root.value() + 1);
    if (walks.containsKey(root)) {
      return 1;
    }
    Walk walk = new Walk(root, new ArrayDeque<>(), new Witnesses());
    int visited = 1 + visit(rows, walk, new FileTree(rows).existing(root), clusterTimeMillis, work);
    return visited + continueWalk(rows, walk, clusterTimeMillis, max - visited, work);
  }

  /** Gives a walk its turn, and queues it for another unless it has ended. */
  private int continueWalk(RowSource rows, Walk walk, long clusterTimeMillis, int max, Work work) {
    FileTree tree = new FileTree(rows);
    Rows<FileId, RetentionRow> retentions = rows.rows(NamespaceTables.RETENTION);
    int visited = 0;
    while (visited < max && !walk.directories().isEmpty()) {
      Visit visit = walk.directories().pop();
      int pageMax = Math.min(max - visited, Limits.PAGE_MAX / 10);
      List<FileRow> page = tree.children(visit.directory(), visit.after(), pageMax);
      if (page.size() == pageMax) {
        walk.directories().push(new Visit(visit.directory(), page.get(pageMax - 1).name()));
      }
      visited += 1 + page.size();
      for (FileRow entry : page) {
        // An entry with a retention of its own is visited as a root.
        if (retentions.get(entry.id()) == null) {
          visited += visit(rows, walk, entry, clusterTimeMillis, work);
        }
      }
    }
    if (!walk.directories().isEmpty()) {
      walks.put(walk.root(), walk);
    }
    return visited;
  }

  /** Returns the number of extents that have expired. */
  private int visit(RowSource rows, Walk walk, FileRow entry, long clusterTimeMillis, Work work) {
    PropertyIndex.AppliedRetention applied = new PropertyIndex(rows).retention(entry);
    if (applied == null || new FileTree(rows).pathOf(entry.id()) == null) {
      return 0;
    }
    if (entry.directory()) {
      walk.directories().push(new Visit(entry.id(), ""));
      return 0;
    }
    RetentionRow row = applied.row();
    long maxAge = row.retention().maxAgeMillis();
    ChunkIndex index = new ChunkIndex(rows);
    ChunkId tail = entry.tail();
    if (tail != null
        && maxAge > 0
        && age(index.existing(tail), row, clusterTimeMillis)
            >= Math.max(TAIL_MILLIS_MIN, maxAge / TAILS_PER_AGE)) {
      work.seals().add(tail);
    }
    LockIndex locks = new LockIndex(rows);
    TreeLock lock = locks.combined(entry);
    // A temporary file may become a locked one, which must have all its bytes.
    if (lock.hold()
        || locks.isExemptInLockedTree(entry)
        || locks.wasWeakenedAfter(entry, clusterTimeMillis - lockGraceMillis)
        || locks.awaitsConfirmation(!lock.equals(TreeLock.NONE))) {
      return 0;
    }
    if (lock.minAgeMillis() > 0
        && clusterTimeMillis - locks.arrivalMillis(entry) < lock.minAgeMillis()) {
      return 0;
    }
    long first = entry.edits().firstOffset();
    if (first > 0 && row.retention().deletesEmptied()) {
      work.commands().addAll(walk.witnesses().onTrimmed(rows, entry, clusterTimeMillis));
    }
    if (first == entry.sealedLength()) {
      visitEmpty(rows, entry, work);
      return 0;
    }
    // Most files have nothing to drop, which their first extent shows.
    if (!hasExpired(
        index.extents(entry.id(), first, 1).get(0), entry, row, lock, clusterTimeMillis)) {
      return 0;
    }
    List<FileExtent> expired =
        index.extents(entry.id(), first, EXTENTS_MAX).stream()
            .takeWhile(each -> hasExpired(each, entry, row, lock, clusterTimeMillis))
            .toList();
    work.commands()
        .add(
            new Command.TrimExpired(
                entry.id(),
                expired.get(expired.size() - 1).end(),
                entry.edits().truncations().count(),
                row.retention().limits(),
                lock.minAgeMillis()));
    return expired.size();
  }

  private static void visitEmpty(RowSource rows, FileRow file, Work work) {
    // Below feature level 11, a finished file was not listed for the release of its last chunk.
    if (new ChunkIndex(rows).pinnedBytes(file) > 0
        && rows.rows(ChunkTables.TO_RELEASE).get(file.id()) == null) {
      work.commands().add(new Command.ReleaseExtents(file.id(), EXTENTS_MAX));
    }
  }

  private static boolean hasExpired(
      FileExtent extent, FileRow file, RetentionRow row, TreeLock lock, long clusterTimeMillis) {
    Retention retention = row.retention();
    boolean tooOld =
        retention.maxAgeMillis() > 0
            && age(extent.chunk(), row, clusterTimeMillis) >= retention.maxAgeMillis();
    boolean surplus =
        retention.maxBytes() > 0 && file.sealedLength() - extent.end() >= retention.maxBytes();
    boolean young =
        lock.minAgeMillis() > 0
            && age(extent.chunk(), row, clusterTimeMillis) < lock.minAgeMillis();
    return !extent.chunk().isOpen() && !young && (tooOld || surplus);
  }

  /**
   * A chunk without a time is at least as old as the retention, because it comes from an earlier
   * release.
   */
  private static long age(ChunkRow chunk, RetentionRow row, long clusterTimeMillis) {
    return clusterTimeMillis
        - (chunk.clusterTimeMillis() == 0
            ? row.sinceClusterTimeMillis()
            : chunk.clusterTimeMillis());
  }
}
