package io.oncefs.master.core.mirror;

import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.RevisionIndex;
import io.oncefs.master.core.operations.OperationContext;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.FileEdits;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.mirror.MirrorStep;

/** Gives copies the truncations and revisions of their sources. See {@link RevisionIndex}. */
final class Origins {
  /** More than the truncations and the ids that a source can have used in a mirror's lag. */
  private static final long GAP_MIN = 1L << 24;

  /** Far less than the ids that a metadata restore skips. */
  private static final long GAP_RANGE = 1L << 28;

  private final Namespace namespace;
  private final Counters counters;
  private final Stamp now;

  Origins(OperationContext context, Stamp now) {
    this.namespace = context.namespace();
    this.counters = context.counters();
    this.now = now;
  }

  Revisions of(FileRow file) {
    return new RevisionIndex(namespace.tables()::table).of(file);
  }

  /**
   * A copy that has needed more truncations than its source keeps its own, because readers rely on
   * a count that never decreases.
   */
  void inherit(FileRow copy, MirrorStep.Inherit step) {
    FileEdits edits = copy.edits();
    FileLayout.Truncations wanted =
        new FileLayout.Truncations(
            step.truncations().stream()
                .map(each -> new FileLayout.Cut(each.number(), each.length()))
                .toList());
    if (wanted.count() >= edits.truncations().count() && !wanted.equals(edits.truncations())) {
      namespace.put(
          copy.with(
              new FileEdits(
                  edits.firstOffset(), wanted, edits.pinned(), edits.borrows(), edits.access())));
    }
    store(copy, step.revisions());
  }

  /** Makes a file that is equal to its new source a copy, with the revisions that it has. */
  void adopt(FileRow file) {
    store(file, of(file));
  }

  private void store(FileRow file, Revisions revisions) {
    if (counters.get(Counter.REVISION_GAP) == 0) {
      counters.add(Counter.REVISION_GAP, gap());
    }
    namespace.set(NamespaceTables.REVISIONS, file.id(), revisions.forCopyOf(file.id()));
  }

  /** Takes the origin from a copy that is about to grow without further revisions of its source. */
  void drop(FileRow copy) {
    Revisions revisions = of(copy);
    if (revisions.origin() != 0) {
      namespace.set(
          NamespaceTables.REVISIONS, copy.id(), new Revisions(revisions.entries(), false));
    }
  }

  /**
   * Keeps a promoted mirror from using the revisions and file ids that its source has used since
   * they parted.
   */
  void onPromotion() {
    counters.add(Counter.REVISION_GAP, gap() - counters.get(Counter.REVISION_GAP));
    counters.add(Counter.NEXT_FILE, gap());
  }

  /** It depends on the time, so that two promotions get different numbers. */
  private long gap() {
    return GAP_MIN + Math.floorMod(now.wallMillis(), GAP_RANGE);
  }
}
