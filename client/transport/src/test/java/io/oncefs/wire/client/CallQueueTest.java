package io.oncefs.wire.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.Limits;
import io.oncefs.protocol.rpc.CallListener;
import org.junit.jupiter.api.Test;

class CallQueueTest {
  private final CallQueue<String, String> queue = new CallQueue<>(Limits.STREAM_CALLS_MAX);
  private long ids;

  private boolean offer(int bytes) {
    return queue.offer(
        new PendingCall<>(
            ++ids, "call", bytes, 1, CallListener.of(reply -> {}, (failure, detail) -> {})));
  }

  @Test
  void aLargeCallGetsAnyPlaceThatASmallOneWouldGet() {
    for (int i = 0; i < Limits.STREAM_QUEUED_BYTES_MAX >> 20; i++) {
      assertTrue(offer(1 << 20));
    }
    assertFalse(offer(1));
    queue.takeMessage();
    assertTrue(offer(Limits.RECORD_BYTES_MAX));
    assertFalse(offer(1));
  }
}
