package io.oncefs.ops.sim.coverage;

import java.util.EnumMap;
import java.util.Map;

/** Counts how often each {@link CoverageProbe} was reached. */
public final class CoverageCounts {
  private final Map<CoverageProbe, Long> counts = new EnumMap<>(CoverageProbe.class);

  public void hit(CoverageProbe probe) {
    counts.merge(probe, 1L, Long::sum);
  }

  public void hitIf(boolean condition, CoverageProbe probe) {
    if (condition) {
      hit(probe);
    }
  }

  /** Returns the counts of the probes that were reached at least once. */
  public Map<CoverageProbe, Long> hits() {
    return new EnumMap<>(counts);
  }
}
