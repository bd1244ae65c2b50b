package io.oncefs.master.core.mirror;

import io.oncefs.common.IdGaps;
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
      namespace.put(copy.with(edits.with(wanted)));
    }
    store(copy, step.revisions());
  }

  /** Makes a file that is equal to its new source a copy, with the revisions that it has. */
  void adopt(FileRow file) {
    store(file, of(file));
  }

  private void store(FileRow file, Revisions revisions) {
    if (counters.get(Counter.REVISION_GAP) == 0) {
      counters.add(Counter.REVISION_GAP, IdGaps.ofPromotion(now.wallMillis()));
    }
    namespace.set(NamespaceTables.REVISIONS, file.id(), revisions.forCopyOf(file.id()));
  }

  /** Takes the origin from a copy that is about to grow without further revisions of its source. */
  void drop(FileRow copy) {
    Revisions revisions = of(copy);
    if (revisions.origin() != 0) {
      namespace.set(
          NamespaceTables.REVISIONS, copy.id(), new Revisions(revisions.entries(), false, 0));
    }
  }

  /**
   * Keeps a promoted mirror from using the revisions and file ids that its source has used since
   * they parted.
   */
  void onPromotion() {
    counters.add(
        Counter.REVISION_GAP,
        IdGaps.ofPromotion(now.wallMillis()) - counters.get(Counter.REVISION_GAP));
    counters.add(Counter.NEXT_FILE, IdGaps.ofPromotion(now.wallMillis()));
  }
}
