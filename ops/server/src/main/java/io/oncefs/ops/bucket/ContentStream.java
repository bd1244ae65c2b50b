package io.oncefs.ops.bucket;

import com.google.common.util.concurrent.RateLimiter;
import io.oncefs.chunk.tier.BucketClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Streams the content of an upload at a limited rate. */
final class ContentStream extends InputStream {
  private final BucketClient.Content content;
  private final RateLimiter limiter;
  private final Consumer<IOException> onFailure;
  private ByteBuffer piece = ByteBuffer.allocate(0);
  private long offset;

  /**
   * @param onFailure receives a failure of the content, which the SDK would report as one of the
   *     connection
   */
  ContentStream(
      BucketClient.Content content, RateLimiter limiter, Consumer<IOException> onFailure) {
    this.content = content;
    this.limiter = limiter;
    this.onFailure = onFailure;
  }

  @Override
  public int read() throws IOException {
    return fill() ? piece.get() & 0xFF : -1;
  }

  @Override
  public int read(byte[] into, int at, int max) throws IOException {
    if (max == 0 || !fill()) {
      return max == 0 ? 0 : -1;
    }
    int count = Math.min(max, piece.remaining());
    limiter.acquire(count);
    piece.get(into, at, count);
    return count;
  }

  private boolean fill() throws IOException {
    if (!piece.hasRemaining() && offset < content.length()) {
      try {
        piece = content.read(offset).buffer();
      } catch (IOException failed) {
        onFailure.accept(failed);
        throw failed;
      }
      offset += piece.remaining();
    }
    return piece.hasRemaining();
  }
}
