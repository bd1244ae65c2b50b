package io.oncefs.ops.cluster;

import io.oncefs.runtime.real.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Stops child processes when this process is asked to stop, for example by {@code kill} or {@code
 * timeout}. No resources are closed in that case, so the children would keep their ports and
 * processors. This cannot cover {@code kill -9}.
 */
final class ChildProcesses {
  static final ChildProcesses OF_THIS_PROCESS = new ChildProcesses();

  static {
    Threads.atExit("end-children", OF_THIS_PROCESS::killAll);
  }

  private final List<Process> started = new ArrayList<>();
  private boolean exiting;

  private ChildProcesses() {}

  /**
   * Starts a child process.
   *
   * @throws IOException if it cannot be started, or this process is exiting
   */
  synchronized Process start(ProcessBuilder builder) throws IOException {
    if (exiting) {
      throw new IOException("cannot start a server: this process is exiting");
    }
    started.removeIf(each -> !each.isAlive());
    Process child = builder.start();
    started.add(child);
    return child;
  }

  private synchronized void killAll() {
    exiting = true;
    started.forEach(Process::destroyForcibly);
    started.forEach(each -> each.onExit().join());
  }
}
