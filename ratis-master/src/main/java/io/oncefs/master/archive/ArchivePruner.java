package io.oncefs.master.archive;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Deletes what the two newest snapshots do not need, a few objects in each step. */
final class ArchivePruner {
  private static final int DELETIONS_PER_STEP = 10;

  private final ArchiveStore store;
  private final Deque<String> toDelete = new ArrayDeque<>();

  /** The directories that are still to be listed, of which the first continues after a name. */
  private final Deque<String> toList = new ArrayDeque<>();

  private String after = "";
  private ArchiveNames.@Nullable Snapshot oldestKept;

  ArchivePruner(ArchiveStore store) {
    this.store = store;
  }

  /**
   * Begins to delete everything before a snapshot. Snapshots go first, so that none is left without
   * its parts.
   */
  void keepFrom(ArchiveNames.Snapshot snapshot) {
    oldestKept = snapshot;
    toList.clear();
    toList.addAll(List.of(ArchiveNames.SNAPSHOTS, ArchiveNames.PARTS, ArchiveNames.PIECES));
    after = "";
  }

  void delete(List<String> names) {
    toDelete.addAll(names);
  }

  boolean isDeleting(String name) {
    return toDelete.contains(name);
  }

  boolean isIdle() {
    return toDelete.isEmpty() && toList.isEmpty();
  }

  void step() throws IOException {
    if (toDelete.isEmpty() && !toList.isEmpty()) {
      list(toList.getFirst());
    }
    for (int i = 0; i < DELETIONS_PER_STEP && !toDelete.isEmpty(); i++) {
      store.delete(toDelete.getFirst());
      toDelete.remove();
    }
  }

  private void list(String directory) throws IOException {
    List<String> page = store.list(directory, after);
    page.stream().filter(each -> isObsolete(directory, each)).forEach(toDelete::add);
    after = toDelete.isEmpty() ? "" : page.get(page.size() - 1);
    if (toDelete.isEmpty()) {
      toList.remove();
    }
  }

  private boolean isObsolete(String directory, String name) {
    if (directory.equals(ArchiveNames.PIECES)) {
      ArchiveNames.Piece piece = ArchiveNames.Piece.parse(name);
      return piece != null && isBeforeKept(piece.history(), piece.last());
    }
    ArchiveNames.Snapshot snapshot = ArchiveNames.Snapshot.parse(name);
    return snapshot != null && isBeforeKept(snapshot.history(), snapshot.index());
  }

  private boolean isBeforeKept(long history, long index) {
    ArchiveNames.Snapshot kept = Objects.requireNonNull(oldestKept);
    return history < kept.history() || (history == kept.history() && index < kept.index());
  }
}
