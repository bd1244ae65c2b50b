package io.oncefs.runtime.sim;

import io.oncefs.runtime.FaultHandler;

/** Fails the test or simulation, in which no process is expected to have a fault. */
public final class FailOnFault implements FaultHandler {
  @Override
  public void fatal(String what, Throwable cause) {
    throw new AssertionError(what, cause);
  }
}
