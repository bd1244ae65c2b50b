package io.oncefs.runtime;

import io.oncefs.common.Checks;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Spreads tasks over several loops, round-robin. It is for tasks that share no state and may wait
 * for a disk, and they run in no particular order. Thread-safe.
 */
public final class LoopGroup implements Executor {
  private final List<EventLoop> loops;
  private final AtomicInteger counter = new AtomicInteger();

  /**
   * Creates the loops. The caller must close {@link #all} of them.
   *
   * @param name the prefix of each loop's name
   * @param count at least one
   */
  public LoopGroup(Host host, String name, int count) {
    Checks.argument(count >= 1, "a group has at least one loop, not %s", count);
    this.loops = IntStream.range(0, count).mapToObj(i -> host.newLoop(name + "-" + i)).toList();
  }

  /** Returns the next loop, for work that has several steps. */
  public EventLoop next() {
    return loops.get(Math.floorMod(counter.getAndIncrement(), loops.size()));
  }

  @Override
  public void execute(Runnable task) {
    next().execute(task);
  }

  public List<EventLoop> all() {
    return loops;
  }
}
