package io.oncefs.client.session.read;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.FileId;
import io.oncefs.protocol.ChunkInfo;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The open chunk whose primary a follower listens to. A primary that was cut off does not know that
 * the file went on without it, so the masters are asked every few seconds; while none leads, the
 * chunk stays the tail. For the loop.
 */
final class FollowedTail {
  private static final long KNOWN_NANOS = 3_000_000_000L;

  private final ClientContext context;
  private final FileId file;
  private @Nullable ChunkInfo chunk;
  private long seenNanos;
  private boolean checking;

  FollowedTail(ClientContext context, FileId file) {
    this.context = context;
    this.file = file;
  }

  /** Null if it has to be looked for. */
  @Nullable ChunkInfo chunk() {
    return chunk;
  }

  /** The masters have just named it. */
  void is(ChunkInfo open) {
    chunk = open;
    seenNanos = context.now();
  }

  void forget() {
    chunk = null;
  }

  /** Asks whether the file has gone on elsewhere, if that is due; nobody waits for it. */
  void check() {
    ChunkInfo checked = chunk;
    if (checked == null || checking || context.now() - seenNanos <= KNOWN_NANOS) {
      return;
    }
    checking = true;
    context.when(
        context.lastChunkAside(file, context.deadline()),
        last -> checked(checked.equals(chunk) && !last.equals(Optional.of(checked))),
        // Who waits is told so when the tail is looked for.
        failure -> checked(failure.kind() == Failure.Kind.NOT_FOUND));
  }

  private void checked(boolean gone) {
    checking = false;
    seenNanos = context.now();
    if (gone) {
      forget();
    }
  }
}
