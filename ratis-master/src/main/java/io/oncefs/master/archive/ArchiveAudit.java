package io.oncefs.master.archive;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Finds the last entry that a snapshot and the pieces after it reach without a gap. It lists one
 * page in each step.
 */
final class ArchiveAudit {
  private final ArchiveStore store;
  private final long history;
  private String after;
  private long reached;

  ArchiveAudit(ArchiveStore store, ArchiveNames.Snapshot snapshot) {
    this.store = store;
    this.history = snapshot.history();
    this.after = snapshot.beforePieces();
    this.reached = snapshot.index();
  }

  /** Whether the archive has every part of a snapshot. */
  static boolean hasAllParts(ArchiveStore store, ArchiveNames.Snapshot snapshot, int parts)
      throws IOException {
    return Set.copyOf(ArchiveNames.listAll(store, ArchiveNames.PARTS, snapshot.beforeParts()))
        .containsAll(IntStream.range(0, parts).mapToObj(snapshot::part).toList());
  }

  long reached() {
    return reached;
  }

  /** Returns whether the audit is complete. */
  boolean step() throws IOException {
    List<String> page = store.list(ArchiveNames.PIECES, after);
    for (String each : page) {
      ArchiveNames.Piece piece = ArchiveNames.Piece.parse(each);
      if (piece != null && (piece.history() != history || piece.first() > reached + 1)) {
        return true;
      }
      reached = piece == null ? reached : Math.max(reached, piece.last());
      after = each;
    }
    return page.isEmpty();
  }
}
