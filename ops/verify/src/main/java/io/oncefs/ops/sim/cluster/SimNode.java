package io.oncefs.ops.sim.cluster;

import io.oncefs.common.Checks;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.sim.SimHost;
import org.jspecify.annotations.Nullable;

/** A machine of the simulated cluster: its disk lasts, its process comes and goes. */
public abstract class SimNode {
  final SimNetwork network;
  public final String address;
  private final double clockRate;
  private final FaultHandler faults;
  private @Nullable SimProcess process;

  SimNode(SimNetwork network, String address, double clockRate, FaultHandler faults) {
    this.network = network;
    this.address = address;
    this.clockRate = clockRate;
    this.faults = faults;
  }

  /** Starts the process on what the disk holds. */
  public final void start() {
    Checks.invariant(process == null, "%s runs already", address);
    SimProcess started =
        new SimProcess(
            address,
            new SimHost(network.scheduler, this::stoppedItself, clockRate),
            Role.CLIENT,
            Role.ADMIN);
    process = started;
    boot(started);
    network.attach(started);
  }

  /** Ends the process at once; what its disk had not made durable is gone. */
  public final void kill() {
    SimProcess ended = process;
    if (ended != null) {
      process = null;
      ended.host().kill();
      network.detach(ended);
      crash();
    }
  }

  public final boolean isUp() {
    return process != null;
  }

  /** Whether it is up and does not stand still. */
  public final boolean runs() {
    return process != null && !process.host().isPaused();
  }

  /** Stops the process for a while. */
  public final void pause(long nanos) {
    if (process != null) {
      process.host().pause(nanos);
    }
  }

  /** Makes the process slower for a while. */
  public final void slow(int factor, long nanos) {
    if (process != null) {
      process.host().slow(factor, nanos);
    }
  }

  /** Builds the process's parts over its seams. */
  abstract void boot(SimProcess started);

  /** Drops what was not durable. */
  abstract void crash();

  private void stoppedItself(String what, Throwable cause) {
    faults.fatal(address + ": " + what, cause);
  }

  @Override
  public String toString() {
    return address;
  }
}
