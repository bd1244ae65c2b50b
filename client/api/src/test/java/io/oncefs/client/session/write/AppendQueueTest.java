package io.oncefs.client.session.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Checks when the queue wakes the event loop, and that no wake-up is lost. */
class AppendQueueTest {
  private final AtomicInteger woken = new AtomicInteger();
  private final AppendQueue queue = new AppendQueue(woken::incrementAndGet);

  @Test
  void onlyTheFirstAppendWakesTheLoop() {
    queue.add(ticket(1));
    queue.add(ticket(1));
    assertEquals(1, woken.get());
    queue.onWake();
    assertNotNull(queue.poll());
    assertNotNull(queue.poll());
    assertNull(queue.poll());
  }

  @Test
  void anAppendAfterAWakeUpWakesAgain() {
    queue.add(ticket(1));
    queue.onWake();
    queue.add(ticket(1));
    assertEquals(2, woken.get());
  }

  @Test
  void doesNotWakeBelowTheThreshold() {
    queue.wakeAt(3);
    queue.add(ticket(1));
    queue.add(ticket(1_024));
    assertEquals(0, woken.get());
    queue.add(ticket(1));
    assertEquals(1, woken.get());
  }

  @Test
  void oneLargeRecordIsEnough() {
    queue.wakeAt(64);
    queue.add(ticket(64 << 10));
    assertEquals(1, woken.get());
  }

  @Test
  void loweringTheThresholdWakesTheLoop() {
    queue.wakeAt(3);
    queue.add(ticket(1));
    queue.wakeAt(1);
    assertEquals(1, woken.get());
  }

  private static AppendTicket ticket(int bytes) {
    return new AppendTicket(
        AppendTicket.NEXT,
        Slice.of(new byte[bytes]),
        0,
        AppendRecord.ANY_LENGTH,
        0,
        new CompletableFuture<>());
  }
}
