package io.oncefs.master.ratis.membership;

import io.oncefs.common.Checks;
import java.time.Duration;

/**
 * Configures Raft's timeouts.
 *
 * @param electionMin a follower starts an election after a random period of silence between this
 *     and {@code electionMax}
 * @param request the time limit of one call between masters
 */
public record RaftTiming(Duration electionMin, Duration electionMax, Duration request) {
  public RaftTiming {
    Checks.argument(
        electionMin.toMillis() >= 50 && electionMax.compareTo(electionMin) > 0,
        "invalid election timeouts: %s to %s",
        electionMin,
        electionMax);
    Checks.argument(request.toMillis() >= 100, "invalid request timeout: %s", request);
  }

  /**
   * Returns how long a leader's disk may block the others, which is about the time needed to
   * replace that leader.
   */
  public Duration stuckDisk() {
    return electionMax.multipliedBy(2);
  }

  /** Returns the production timeouts, which tolerate the pauses of a busy machine. */
  public static RaftTiming server() {
    return new RaftTiming(Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(3));
  }

  /**
   * Returns shorter timeouts for masters in one process, where only CPU load delays a heartbeat.
   */
  public static RaftTiming quick() {
    return new RaftTiming(Duration.ofMillis(400), Duration.ofMillis(800), Duration.ofSeconds(2));
  }
}
