package io.oncefs.ops.bench.measure;

import io.oncefs.runtime.real.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs a task for each number of a range on a few threads. */
public final class Parallel {
  private static final int THREADS = 32;

  private Parallel() {}

  /** The task for one number. */
  public interface Task {
    void run(int number) throws IOException;
  }

  /**
   * Runs the task for every number from 0 to {@code count - 1}, and stops at the first failure.
   *
   * @throws IOException if a task failed; others may have completed
   */
  public static void forEach(int count, Task task) throws IOException, InterruptedException {
    AtomicInteger next = new AtomicInteger();
    AtomicReference<@Nullable Exception> failed = new AtomicReference<>();
    List<Thread> running = new ArrayList<>();
    for (int i = 0; i < Math.min(THREADS, count); i++) {
      running.add(
          Threads.start(
              "bench-each-" + i,
              () -> {
                try {
                  for (int index = next.getAndIncrement();
                      index < count && failed.get() == null;
                      index = next.getAndIncrement()) {
                    task.run(index);
                  }
                } catch (IOException | RuntimeException failure) {
                  failed.compareAndSet(null, failure);
                }
              }));
    }
    for (Thread thread : running) {
      thread.join();
    }
    Exception failure = failed.get();
    if (failure != null) {
      throw new IOException("one of " + count + " failed: " + failure.getMessage(), failure);
    }
  }
}
