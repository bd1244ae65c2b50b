package io.oncefs.client.session.write;

import io.oncefs.client.core.WriterSession;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Passes appends from any thread to the client's event loop. Waking the loop costs more than an
 * append, so it is woken only when there is enough to send. The loop must check again at the next
 * reply or timer if it leaves appends here.
 */
final class AppendQueue {
  private final Queue<AppendTicket> tickets = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedSize = new AtomicLong();
  private final AtomicBoolean awake = new AtomicBoolean();
  private final Runnable wake;
  private volatile long wakeAt = 1;

  /**
   * @param wake makes the loop call {@link #onWake} and poll this queue
   */
  AppendQueue(Runnable wake) {
    this.wake = wake;
  }

  void add(AppendTicket ticket) {
    tickets.add(ticket);
    queuedSize.addAndGet(sizeOf(ticket));
    wakeIfDue();
  }

  /** Notes that the loop is about to poll, so that a later append wakes it again. */
  void onWake() {
    awake.set(false);
  }

  /** Removes the oldest append, or returns null if there is none. */
  @Nullable AppendTicket poll() {
    AppendTicket next = tickets.poll();
    if (next != null) {
      queuedSize.addAndGet(-sizeOf(next));
    }
    return next;
  }

  /**
   * Sets the {@linkplain WriterSession#sizeOf size} that must be queued before the loop is woken.
   */
  void wakeAt(long size) {
    wakeAt = size;
    wakeIfDue();
  }

  private void wakeIfDue() {
    long queued = queuedSize.get();
    if (queued > 0 && queued >= wakeAt && awake.compareAndSet(false, true)) {
      wake.run();
    }
  }

  private static long sizeOf(AppendTicket ticket) {
    return WriterSession.sizeOf(ticket.bytes());
  }
}
