package io.oncefs.client.mirror;

import io.oncefs.client.core.FeedCursor;
import io.oncefs.protocol.mirror.MirrorStep;

/**
 * Decides whether the target has all of the tree at a position of the feed. It has not while
 * directories remain to be listed, and while a file that arrived lacks parts of earlier
 * transactions or the sequences of their names. The target then refuses a promotion.
 */
final class Completeness {

  private final ActiveFiles active;
  private final TransactionNames names;
  private boolean complete;

  Completeness(ActiveFiles active, TransactionNames names) {
    this.active = active;
    this.names = names;
  }

  /** Starts from what the target has recorded. */
  void resumeAt(MirrorStep.Progress recorded) {
    complete = !recorded.listing();
  }

  /** Returns the step that records a cursor. The caller must apply it. */
  MirrorStep.Progress progress(FeedCursor cursor) {
    complete = isCompleteAt(cursor);
    return new MirrorStep.Progress(cursor.position(), !complete);
  }

  /** Returns what the last progress has said. */
  boolean isComplete() {
    return complete;
  }

  /** Returns whether another progress would say something else. */
  boolean hasChanged(FeedCursor cursor) {
    return complete != isCompleteAt(cursor);
  }

  private boolean isCompleteAt(FeedCursor cursor) {
    return !cursor.listing() && active.areWhole() && !names.areMissing();
  }
}
