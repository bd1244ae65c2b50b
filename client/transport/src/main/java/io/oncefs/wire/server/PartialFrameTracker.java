package io.oncefs.wire.server;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.function.LongConsumer;

/**
 * Tracks how much of an incomplete message has arrived. gRPC buffers that outside the stream's flow
 * control, up to the maximum message size, and reports nothing until the message is complete.
 */
final class PartialFrameTracker extends ServerStreamTracer {
  /** Smaller amounts are not reported, because most messages arrive complete. */
  static final int BYTES_MIN = 64 << 10;

  static final Factory FACTORY =
      new Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
          return new PartialFrameTracker();
        }
      };

  private static final Context.Key<PartialFrameTracker> CONTEXT_KEY =
      Context.key("oncefs-arrivals");

  private volatile LongConsumer listener = bytes -> {};

  /** Used only on the connection's network thread. */
  private long bytes;

  /**
   * Subscribes to the current call. Its handler must do so before it requests the first message.
   *
   * @param listener gets the number of bytes so far, and 0 once the message is complete
   */
  static void subscribe(LongConsumer listener) {
    CONTEXT_KEY.get().listener = listener;
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(CONTEXT_KEY, this);
  }

  @Override
  public void inboundWireSize(long more) {
    bytes += more;
    if (bytes >= BYTES_MIN) {
      listener.accept(bytes);
    }
  }

  @Override
  public void inboundMessageRead(int number, long wireBytes, long messageBytes) {
    if (bytes >= BYTES_MIN) {
      listener.accept(0);
    }
    bytes = 0;
  }
}
