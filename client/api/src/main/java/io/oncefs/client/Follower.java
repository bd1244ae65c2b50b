package io.oncefs.client;

import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.read.TailSession;
import io.oncefs.common.Slice;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Follows a growing file like {@link OnceFs#tail}, but without blocking a thread. It must be
 * closed.
 */
public final class Follower implements AutoCloseable {
  /**
   * The next bytes of the file.
   *
   * @param bytes empty only at the end of a finished file
   * @param truncations how often the file was truncated before it had these bytes
   * @param revisions those of the file, up to the end of these bytes
   */
  public record Batch(ByteBuffer bytes, long truncations, FileRevisions revisions) {}

  private final TailSession file;

  Follower(TailSession file) {
    this.file = file;
  }

  /**
   * Returns the next bytes once they are committed. Only one call may be pending. The future fails
   * with the exceptions of {@link OnceFs#tail}.
   *
   * @param executor completes the future; it must not run tasks on the calling thread
   */
  public CompletableFuture<Batch> next(Executor executor) {
    return file.next()
        .handleAsync(
            (slices, thrown) -> {
              if (thrown != null) {
                throw new CompletionException(
                    ExceptionMapper.of(OperationFailed.failureOf(thrown)));
              }
              ByteBuffer bytes = ByteBuffer.allocate(slices.stream().mapToInt(Slice::length).sum());
              slices.forEach(each -> bytes.put(each.buffer()));
              return new Batch(
                  bytes.flip(), file.truncations(), FileRevisions.of(file.revisions()));
            },
            executor);
  }

  /**
   * Looks for changes at once. Without this, a file that has no open chunk is polled as rarely as
   * every 2 seconds.
   */
  public void checkNow() {
    file.checkNow();
  }

  /** Stops following. A pending call fails with {@link ClientClosed}. */
  @Override
  public void close() {
    file.end();
  }
}
