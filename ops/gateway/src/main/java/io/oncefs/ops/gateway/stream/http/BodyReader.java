package io.oncefs.ops.gateway.stream.http;

import io.oncefs.common.Limits;
import io.oncefs.ops.gateway.stream.MemoryBudget;
import io.oncefs.ops.gateway.stream.StreamError;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/** Reads the body of a request as it arrives, so that a slow sender holds no thread. */
final class BodyReader implements Runnable {
  /** How much of a refused body is discarded, so that its sender gets to read the answer. */
  private static final long DISCARDED_BYTES_MAX = 64 << 20;

  private final Request request;
  private final MemoryBudget.Share memory;
  private final CompletableFuture<byte[]> body = new CompletableFuture<>();
  private byte[] buffer = new byte[0];
  private long length;
  private @Nullable StreamError refusal;

  private BodyReader(Request request, MemoryBudget.Share memory, @Nullable StreamError refusal) {
    this.request = request;
    this.memory = memory;
    this.refusal = refusal;
  }

  /**
   * Returns the body. The future fails only with a {@link StreamError}.
   *
   * @param refusal if it is set, the body is discarded, and the future fails with it
   */
  static CompletableFuture<byte[]> read(
      Request request, MemoryBudget.Share memory, @Nullable StreamError refusal) {
    StreamError early =
        refusal == null && request.getLength() > Limits.RECORD_BYTES_MAX ? tooLarge() : refusal;
    if (early != null && request.getHeaders().contains("Expect")) {
      return CompletableFuture.failedFuture(early);
    }
    BodyReader reader = new BodyReader(request, memory, early);
    reader.run();
    return reader.body;
  }

  private static StreamError tooLarge() {
    return new StreamError(413, "a body has at most " + Limits.RECORD_BYTES_MAX + " bytes");
  }

  @Override
  public void run() {
    while (!body.isDone()) {
      Content.Chunk chunk = request.read();
      if (chunk == null) {
        request.demand(this);
        return;
      } else if (Content.Chunk.isFailure(chunk)) {
        body.completeExceptionally(
            StreamError.badRequest("the body is incomplete, so nothing was stored"));
        return;
      }
      add(chunk.getByteBuffer());
      boolean last = chunk.isLast();
      chunk.release();
      if (refusal != null && (last || length > DISCARDED_BYTES_MAX)) {
        body.completeExceptionally(refusal);
      } else if (last) {
        body.complete(length == buffer.length ? buffer : Arrays.copyOf(buffer, (int) length));
      }
    }
  }

  private void add(ByteBuffer bytes) {
    int count = bytes.remaining();
    length += count;
    if (refusal != null) {
      return;
    }
    try {
      if (length > Limits.RECORD_BYTES_MAX) {
        throw tooLarge();
      } else if (length > buffer.length) {
        // It grows with what has arrived, so a declared length alone takes no memory.
        long most = request.getLength() < 0 ? Limits.RECORD_BYTES_MAX : request.getLength();
        int capacity = (int) Math.max(length, Math.min(most, 2L * buffer.length));
        memory.require(capacity);
        buffer = Arrays.copyOf(buffer, capacity);
      }
      bytes.get(buffer, (int) length - count, count);
    } catch (StreamError refused) {
      refusal = refused;
      buffer = new byte[0];
      memory.hold(0);
    }
  }
}
