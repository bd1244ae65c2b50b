package io.oncefs.wire;

import io.oncefs.runtime.FaultHandler;

/** Runs listeners on network threads. As on an event loop, an exception is a fatal defect. */
public final class ListenerRunner {
  private ListenerRunner() {}

  public static void run(FaultHandler faults, Runnable listener) {
    try {
      listener.run();
    } catch (Throwable broken) {
      faults.fatal("a call's listener failed", broken);
    }
  }
}
