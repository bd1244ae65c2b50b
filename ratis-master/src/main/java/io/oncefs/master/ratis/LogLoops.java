package io.oncefs.master.ratis;

import io.oncefs.master.log.NodeId;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;

/**
 * Holds the log's event loops.
 *
 * @param calls calls Ratis, which may block on a lock or on a full queue
 * @param completions completes the callers' futures, because Ratis' threads hold locks that a
 *     caller's next call may need
 * @param closing closes Ratis, which may block indefinitely
 * @param checks verifies the tables, which takes seconds
 * @param leadership notifies the listeners, which may block
 */
record LogLoops(
    EventLoop calls,
    EventLoop completions,
    EventLoop closing,
    EventLoop checks,
    LeadershipEvents leadership) {
  static LogLoops of(Host host, NodeId self) {
    return new LogLoops(
        host.newLoop("log-calls-" + self),
        host.newLoop("log-answers-" + self),
        host.newLoop("log-closing-" + self),
        host.newLoop("log-checks-" + self),
        new LeadershipEvents(host.newLoop("leadership-" + self)));
  }

  /** Stops making calls, runs the pending completions, and closes all loops. */
  void close() {
    calls.close();
    completions.execute(completions::close);
    closing.close();
    checks.close();
    leadership.close();
  }
}
