package io.oncefs.runtime;

import io.oncefs.common.Checks;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Loops that take turns, for tasks that share no state and may wait for a disk: as many of them
 * wait side by side as there are loops. Tasks run in no particular order. For any thread.
 */
public final class LoopGroup implements Executor {
  private final List<EventLoop> loops;
  private final AtomicInteger turn = new AtomicInteger();

  /**
   * The caller closes {@link #all} of them.
   *
   * @param name each loop has it, and its number
   * @param count at least one
   */
  public LoopGroup(Host host, String name, int count) {
    Checks.argument(count >= 1, "a group has at least one loop, not %s", count);
    this.loops = IntStream.range(0, count).mapToObj(i -> host.newLoop(name + "-" + i)).toList();
  }

  /** The loop whose turn it is, for work that has more than one step. */
  public EventLoop next() {
    return loops.get(Math.floorMod(turn.getAndIncrement(), loops.size()));
  }

  @Override
  public void execute(Runnable task) {
    next().execute(task);
  }

  public List<EventLoop> all() {
    return loops;
  }
}
