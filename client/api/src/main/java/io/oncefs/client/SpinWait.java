package io.oncefs.client;

import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.Polling;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Polls briefly for a result that usually takes one round trip and no disk access, such as a stat
 * or a small read.
 */
interface SpinWait {
  /** Sleeps until the answer is there. */
  SpinWait ASLEEP = ExceptionMapper::await;

  /** As {@link ExceptionMapper#await} does. */
  <T> T await(CompletableFuture<T> answer) throws OnceFsException;

  /** The network stays awake for the answer, and so does the caller if no other waits. */
  final class Awake implements SpinWait {
    private final Runnable alertNetwork;
    private final AtomicInteger waiting = new AtomicInteger();

    /** For who finds nobody waiting. */
    private final Polling polling;

    Awake(Clock clock, Runnable alertNetwork) {
      this.alertNetwork = alertNetwork;
      this.polling = new Polling(clock);
    }

    @Override
    public <T> T await(CompletableFuture<T> answer) throws OnceFsException {
      alertNetwork.run();
      boolean alone = waiting.getAndIncrement() == 0;
      try {
        // Who never has to sleep would never hear that it was interrupted.
        if (alone && !answer.isDone() && !Thread.currentThread().isInterrupted()) {
          boolean unused = polling.until(answer::isDone);
        }
        return ExceptionMapper.await(answer);
      } finally {
        waiting.decrementAndGet();
      }
    }
  }
}
