package io.oncefs.runtime.real;

import io.oncefs.runtime.Clock;
import io.oncefs.runtime.Entropy;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.Host;
import io.oncefs.runtime.SuspendProofClock;

/** The host of a real process, with the system's clock, randomness and threads. */
public final class RealHost implements Host {
  private final Clock clock;
  private final Entropy entropy = new SystemEntropy();
  private final FaultHandler faults;

  public RealHost(FaultHandler faults) {
    this(faults, new SystemClock());
  }

  private RealHost(FaultHandler faults, Clock clock) {
    this.faults = faults;
    this.clock = clock;
  }

  /** Creates a host for a client, whose deadlines must pass while its machine is suspended. */
  public static RealHost suspendProof(FaultHandler faults) {
    return new RealHost(faults, new SuspendProofClock(new SystemClock()));
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public Entropy entropy() {
    return entropy;
  }

  @Override
  public FaultHandler faults() {
    return faults;
  }

  @Override
  public EventLoop newLoop(String name) {
    return new ThreadLoop(name, faults);
  }
}
