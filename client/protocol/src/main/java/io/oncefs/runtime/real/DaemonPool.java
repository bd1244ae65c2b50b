package io.oncefs.runtime.real;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates pools of daemon threads for blocking work, such as name lookups. */
public final class DaemonPool {
  private static final long IDLE_SECONDS = 30;

  private DaemonPool() {}

  /**
   * Creates a pool of at most this many threads, which end when they are idle. Its queue is
   * unbounded, so the caller must limit the tasks.
   */
  public static ExecutorService of(String name, int threadsMax) {
    AtomicInteger number = new AtomicInteger();
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threadsMax,
            threadsMax,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> {
              Thread thread = new Thread(task, name + "-" + number.incrementAndGet());
              thread.setDaemon(true);
              return thread;
            });
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
