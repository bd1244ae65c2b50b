package io.oncefs.wire;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** One end of a connection for large reads, without a network. */
class BulkFrameHandlerTest {
  private final EmbeddedChannel connection =
      new EmbeddedChannel(
          new BulkFrameHandler(0) {
            @Override
            protected void greeted(ChannelHandlerContext context) {}

            @Override
            protected void received(
                ChannelHandlerContext context, byte[] message, byte[] content) {}
          });

  private void pass(long seconds) {
    connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
    connection.runScheduledPendingTasks();
  }

  @Test
  void whoNeverSaysHelloIsCutOff() {
    pass(BulkFrameHandler.GREETING_SECONDS_MAX - 1);
    assertTrue(connection.isOpen());
    pass(2);
    assertFalse(connection.isOpen());
  }

  @Test
  void whoSaidHelloMayBeSilent() {
    connection.writeInbound(BulkFrameHandler.hello());
    pass(3_600);
    assertTrue(connection.isOpen());
  }
}
