package io.oncefs.wire.server;

import io.oncefs.common.InvariantBroken;
import io.oncefs.runtime.FaultHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs request handlers. A broken invariant stops the process. Any other exception fails only that
 * request, so no message can stop a server.
 */
final class HandlerRunner {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerRunner.class);

  private final FaultHandler faults;

  HandlerRunner(FaultHandler faults) {
    this.faults = faults;
  }

  /** Runs the handler, and returns whether it completed without an exception. */
  boolean run(Runnable handler) {
    try {
      handler.run();
      return true;
    } catch (InvariantBroken | Error broken) {
      faults.fatal("a request handler failed", broken);
    } catch (RuntimeException failed) {
      LOG.error("a request handler failed", failed);
    }
    return false;
  }

  void report(String defect) {
    LOG.error("{}", defect);
  }
}
