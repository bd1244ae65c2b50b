package io.oncefs.runtime.real;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Provides threads and pauses to programs that drive servers and clients from outside: the command
 * line, admin HTTP and local clusters. Appends and reads do not use them.
 */
public final class Threads {
  private static final long IDLE_SECONDS = 30;

  private Threads() {}

  /**
   * Creates a pool of daemon threads with a bounded queue. A task that finds the queue full is
   * refused with {@link java.util.concurrent.RejectedExecutionException}.
   */
  public static ExecutorService bounded(String name, int threads, int queue) {
    ThreadPoolExecutor pool = pool(name, threads, threads, new LinkedBlockingQueue<>(queue));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /**
   * Creates an executor that gives each task its own daemon thread. A task beyond the limit is
   * refused with {@link java.util.concurrent.RejectedExecutionException}.
   */
  public static ExecutorService perTask(String name, int threadsMax) {
    return pool(name, 0, threadsMax, new SynchronousQueue<>());
  }

  private static ThreadPoolExecutor pool(
      String name, int threadsMin, int threadsMax, BlockingQueue<Runnable> queue) {
    AtomicInteger count = new AtomicInteger();
    return new ThreadPoolExecutor(
        threadsMin,
        threadsMax,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        queue,
        task -> daemon(name + "-" + count.incrementAndGet(), task));
  }

  /** Starts a daemon thread. */
  public static Thread start(String name, Runnable task) {
    Thread thread = daemon(name, task);
    thread.start();
    return thread;
  }

  /** Runs the task when the process is asked to exit, but not when it is killed or halts itself. */
  public static void atExit(String name, Runnable task) {
    Runtime.getRuntime().addShutdownHook(new Thread(task, name));
  }

  /**
   * Sleeps between two polls.
   *
   * @throws InterruptedException if the thread is interrupted meanwhile
   */
  public static void pause(Duration time) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(time.toNanos());
  }

  private static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}
