package io.oncefs.ops.chaos.fault;

import io.oncefs.ops.chaos.testbed.Requirement;
import io.oncefs.ops.cluster.Await.TimedOut;
import java.io.IOException;
import java.util.Set;

/**
 * A fault that can be injected into a running cluster.
 *
 * @param name as {@code --fault} takes it
 * @param what is done, for people
 * @param needs what it takes beyond signals
 * @param span whether it fits into a short run
 */
public record ChaosFault(
    String name, String what, Set<Requirement> needs, Span span, Action action) {
  public ChaosFault {
    needs = Set.copyOf(needs);
  }

  /** Which runs have time for it. */
  public enum Span {
    /** Also a run of a minute and a half. */
    SHORT,
    LONG,
    /** Only a run that names it. */
    BY_NAME
  }

  /** Does it and takes it back; whatever it throws, it has taken back what it could. */
  @FunctionalInterface
  public interface Action {
    void strike(FaultContext stage) throws IOException, InterruptedException, TimedOut;
  }
}
