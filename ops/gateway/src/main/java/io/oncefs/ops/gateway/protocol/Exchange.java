package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import jakarta.servlet.http.HttpServletResponse;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** An authenticated request in progress. It belongs to one thread. */
final class Exchange implements AutoCloseable {
  private static final int KIB = 1 << 10;
  private static final long WAIT_SECONDS = 30;

  /** Bounds the buffers of all requests together to half of the heap, in KiB. */
  private static final int MEMORY_MAX =
      (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 2 / KIB);

  private static final Semaphore MEMORY = new Semaphore(MEMORY_MAX, true);

  final S3Request request;
  final Operation operation;
  final ProxyRequest proxied;
  final HttpServletResponse response;
  final Caller caller;
  final Payload payload;
  private int reserved;

  Exchange(
      S3Request request,
      Operation operation,
      HttpServletResponse response,
      Caller caller,
      Payload payload) {
    this.request = request;
    this.operation = operation;
    this.proxied = new ProxyRequest(request, operation);
    this.response = response;
    this.caller = caller;
    this.payload = payload;
  }

  /**
   * Waits until this request may buffer so many bytes. Only the first call counts, so that no
   * request waits while it holds memory.
   */
  void reserve(long bytes) throws S3Error {
    if (reserved > 0) {
      return;
    }
    int wanted = (int) Math.min(MEMORY_MAX, 1 + bytes / KIB);
    try {
      if (MEMORY.tryAcquire(wanted, WAIT_SECONDS, TimeUnit.SECONDS)) {
        reserved = wanted;
        return;
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    throw new S3Error(Code.SlowDown, "The gateway has too many transfers in progress.");
  }

  @Override
  public void close() {
    MEMORY.release(reserved);
  }
}
