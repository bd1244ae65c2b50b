package io.oncefs.client.session.read;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.FileId;
import io.oncefs.protocol.ChunkInfo;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open chunk whose primary a tailer polls. A partitioned primary does not know that the
 * file has continued without it, so the masters are asked every few seconds. While they have no
 * leader, the chunk stays the tail. Used on the event loop.
 */
final class FollowedTail {
  private static final long CHECK_INTERVAL_NANOS = 3_000_000_000L;

  private final ClientContext context;
  private final FileId file;
  private @Nullable ChunkInfo chunk;
  private long checkedNanos;
  private boolean checking;

  FollowedTail(ClientContext context, FileId file) {
    this.context = context;
    this.file = file;
  }

  /** Returns the chunk, or null if it has to be looked up. */
  @Nullable ChunkInfo chunk() {
    return chunk;
  }

  /** Sets the chunk that the masters have just reported. */
  void set(ChunkInfo open) {
    chunk = open;
    checkedNanos = context.now();
  }

  void forget() {
    chunk = null;
  }

  /** Checks in the background whether the tail has changed, if a check is due. */
  void check() {
    ChunkInfo checked = chunk;
    if (checked == null || checking || context.now() - checkedNanos <= CHECK_INTERVAL_NANOS) {
      return;
    }
    checking = true;
    context.when(
        context.lastChunkInBackground(file, context.deadline()),
        last -> checked(checked.equals(chunk) && !last.equals(Optional.of(checked))),
        // The next tail lookup reports the deletion to the reader.
        failure -> checked(failure.kind() == Failure.Kind.NOT_FOUND));
  }

  private void checked(boolean replaced) {
    checking = false;
    checkedNanos = context.now();
    if (replaced) {
      forget();
    }
  }
}
