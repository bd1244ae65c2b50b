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
    Threads.atExit("end-children", OF_THIS_PROCESS::end);
  }

  private final List<Process> started = new ArrayList<>();
  private boolean ended;

  private ChildProcesses() {}

  /**
   * Starts one.
   *
   * @throws IOException also if this process is ending
   */
  synchronized Process start(ProcessBuilder builder) throws IOException {
    if (ended) {
      throw new IOException("cannot start a server: this process is exiting");
    }
    started.removeIf(each -> !each.isAlive());
    Process child = builder.start();
    started.add(child);
    return child;
  }

  private synchronized void end() {
    ended = true;
    started.forEach(Process::destroyForcibly);
    started.forEach(each -> each.onExit().join());
  }
}
