package io.oncefs.peers.worker;

import java.time.Duration;

/**
 * One kind of work on one system. Only the slices are timed.
 *
 * @param prepare runs before each slice
 * @param finish runs after the last slice, to check and delete what was written
 */
public record Workload(Step prepare, Timed slice, Step finish) {
  /** Works for at least the given time. */
  public interface Timed {
    Slice run(Duration time) throws Exception;
  }

  public static Workload of(Timed slice) {
    return new Workload(() -> {}, slice, () -> {});
  }

  public Workload withPrepare(Step step) {
    return new Workload(step, slice, finish);
  }

  public Workload withFinish(Step step) {
    return new Workload(prepare, slice, step);
  }
}
