package io.oncefs.master.model.command;

import io.oncefs.common.Position;
import org.jspecify.annotations.Nullable;

/**
 * Tells a seal about batches of small transactions that the log may not have committed.
 *
 * @param beforeUndecided the position before the last batch, if no replica knows its decision.
 *     Unless the log has committed that batch, the chunk is sealed here. Otherwise null.
 * @param lostOffset the file offset of the first batch whose commit was lost in a metadata restore,
 *     at which the file is truncated; -1 if there is none
 */
public record UncommittedParts(@Nullable Position beforeUndecided, long lostOffset) {
  public static final UncommittedParts NONE = new UncommittedParts(null, -1);
}
