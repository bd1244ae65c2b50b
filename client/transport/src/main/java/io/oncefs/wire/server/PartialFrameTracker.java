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
  /** Less is not told: most messages are whole at once. */
  static final int BYTES_MIN = 64 << 10;

  static final Factory FACTORY =
      new Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
          return new PartialFrameTracker();
        }
      };

  private static final Context.Key<PartialFrameTracker> OF_CALL = Context.key("oncefs-arrivals");

  private volatile LongConsumer listener = bytes -> {};

  /** For the network thread of the connection only. */
  private long bytes;

  /**
   * To be called by what begins to answer a call, before it asks for the first message.
   *
   * @param listener hears the bytes there are, and 0 once the message is whole
   */
  static void tell(LongConsumer listener) {
    OF_CALL.get().listener = listener;
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(OF_CALL, this);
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
