package io.oncefs.runtime.sim;

import io.oncefs.runtime.FaultHandler;

/** Fails whoever runs the simulation: no process is expected to break. */
public final class FailOnFault implements FaultHandler {
  @Override
  public void fatal(String what, Throwable cause) {
    throw new AssertionError(what, cause);
  }
}
