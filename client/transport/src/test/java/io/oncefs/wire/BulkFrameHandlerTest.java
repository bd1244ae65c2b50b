package io.oncefs.wire;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks one end of a large-read connection, without a network. */
class BulkFrameHandlerTest {
  private final EmbeddedChannel connection =
      new EmbeddedChannel(
          new BulkFrameHandler(0) {
            @Override
            protected void onHello(ChannelHandlerContext context) {}

            @Override
            protected void onFrame(ChannelHandlerContext context, byte[] message, byte[] content) {}
          });

  private void advance(long seconds) {
    connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
    connection.runScheduledPendingTasks();
  }

  @Test
  void closesAConnectionWithoutAHello() {
    advance(BulkFrameHandler.GREETING_SECONDS_MAX - 1);
    assertTrue(connection.isOpen());
    advance(2);
    assertFalse(connection.isOpen());
  }

  @Test
  void keepsAnIdleConnectionAfterTheHello() {
    connection.writeInbound(BulkFrameHandler.hello());
    advance(3_600);
    assertTrue(connection.isOpen());
  }
}
