package io.oncefs.master.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Finds the last entry that a snapshot and the pieces after it reach without a gap. It lists one
 * page in each step.
 */
final class ArchiveAudit {
  private final ArchiveStore store;
  private final ArchiveNames.Snapshot snapshot;
  private final List<ArchiveNames.Piece> pieces = new ArrayList<>();
  private String after;
  private long reached;

  ArchiveAudit(ArchiveStore store, ArchiveNames.Snapshot snapshot) {
    this.store = store;
    this.snapshot = snapshot;
    this.after = snapshot.beforePieces();
    this.reached = snapshot.index();
  }

  /** Whether the archive has every part of a snapshot. */
  static boolean hasAllParts(ArchiveStore store, ArchiveNames.Snapshot snapshot, int parts)
      throws IOException {
    return Set.copyOf(ArchiveNames.listAll(store, ArchiveNames.PARTS, snapshot.beforeParts()))
        .containsAll(IntStream.range(0, parts).mapToObj(snapshot::part).toList());
  }

  ArchiveNames.Snapshot snapshot() {
    return snapshot;
  }

  /** Returns the pieces that a restore would read. */
  List<ArchiveNames.Piece> pieces() {
    return pieces;
  }

  long reached() {
    return reached;
  }

  /** Returns whether the audit is complete. */
  boolean step() throws IOException {
    List<String> page = store.list(ArchiveNames.PIECES, after);
    for (String each : page) {
      ArchiveNames.Piece piece = ArchiveNames.Piece.parse(each);
      if (piece != null && (piece.history() != snapshot.history() || piece.first() > reached + 1)) {
        return true;
      }
      if (piece != null && piece.last() > reached) {
        pieces.add(piece);
        reached = piece.last();
      }
      after = each;
    }
    return page.isEmpty();
  }
}
