package io.oncefs.ops.bench;

import io.oncefs.ops.cluster.Await.TimedOut;
import io.oncefs.ops.cluster.ServerProcess;
import java.io.IOException;

/**
 * A fault that a benchmark injects into a server while appends continue.
 *
 * @param name the fault's name in the key of the measurement
 */
public record InjectedFault(String name, Victim victim, Action action) {
  /** Chooses the server at the moment of injection. */
  public interface Victim {
    ServerProcess find() throws IOException, InterruptedException, TimedOut;
  }

  /** Applies the fault. The caller must restore the server afterwards. */
  public interface Action {
    void apply(ServerProcess victim) throws IOException, InterruptedException;
  }
}
