package io.oncefs.ops.bench;

import io.oncefs.ops.cluster.Await.TimedOut;
import io.oncefs.ops.cluster.ServerProcess;
import java.io.IOException;

/**
 * A fault that a benchmark injects into a server while appends continue.
 *
 * @param what it is called in the key of the figures
 */
public record InjectedFault(String what, Victim victim, Harm harm) {
  /** Chooses whom it hits, at that moment. */
  public interface Victim {
    ServerProcess find() throws IOException, InterruptedException, TimedOut;
  }

  /** Does it, and leaves it at that: whoever strikes mends it. */
  public interface Harm {
    void to(ServerProcess victim) throws IOException, InterruptedException;
  }
}
