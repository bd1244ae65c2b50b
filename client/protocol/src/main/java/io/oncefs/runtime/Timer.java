package io.oncefs.runtime;

/** A task that is scheduled on an {@link EventLoop}. */
public interface Timer {
  /**
   * Cancels the task. If this is called on the timer's own loop, the task is certain not to run.
   * Idempotent.
   */
  void cancel();
}
