package io.oncefs.master.ratis.storage;

import io.oncefs.runtime.FaultHandler;
import java.util.concurrent.atomic.AtomicReference;

/** Reports the first fault of a running log. Faults during a deliberate shutdown are ignored. */
public final class RaftFaults {
  private enum State {
    RUNNING,
    CLOSED,
    FAILED
  }

  private final FaultHandler handler;
  private final LogDiskSpace diskSpace;
  private final AtomicReference<State> state = new AtomicReference<>(State.RUNNING);

  public RaftFaults(FaultHandler handler, LogDiskSpace diskSpace) {
    this.handler = handler;
    this.diskSpace = diskSpace;
  }

  public void fatal(String message, Throwable cause) {
    if (state.compareAndSet(State.RUNNING, State.FAILED)) {
      handler.fatal(diskSpace.hasReserve() ? message : message + ": " + diskSpace.remedy(), cause);
    }
  }

  /** Marks the start of a deliberate shutdown. */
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
