package io.oncefs.master.ratis.storage;

import io.oncefs.runtime.FaultHandler;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Reports the first fault of a log that runs; once it is being closed on purpose, nothing is a
 * fault any more.
 */
public final class RaftFaults {
  private enum State {
    RUNNING,
    CLOSED,
    FAILED
  }

  private final FaultHandler handler;
  private final LogDiskSpace room;
  private final AtomicReference<State> state = new AtomicReference<>(State.RUNNING);

  public RaftFaults(FaultHandler handler, LogDiskSpace room) {
    this.handler = handler;
    this.room = room;
  }

  public void fatal(String what, Throwable cause) {
    if (state.compareAndSet(State.RUNNING, State.FAILED)) {
      handler.fatal(room.isThere() ? what : what + ": " + room.remedy(), cause);
    }
  }

  /** From now on an end is no fault. */
  public void closing() {
    state.compareAndSet(State.RUNNING, State.CLOSED);
  }

  public boolean isRunning() {
    return state.get() == State.RUNNING;
  }

  public boolean hasFailed() {
    return state.get() == State.FAILED;
  }
}
