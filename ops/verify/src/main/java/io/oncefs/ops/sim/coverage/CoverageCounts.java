package io.oncefs.ops.sim.coverage;

import java.util.EnumMap;
import java.util.Map;

/** Counts how often each {@link CoverageProbe} was reached. */
public final class CoverageCounts {
  private final Map<CoverageProbe, Long> counts = new EnumMap<>(CoverageProbe.class);

  public void saw(CoverageProbe sighting) {
    counts.merge(sighting, 1L, Long::sum);
  }

  void sawIf(boolean condition, CoverageProbe sighting) {
    if (condition) {
      saw(sighting);
    }
  }

  /** Those that were made at all. */
  public Map<CoverageProbe, Long> made() {
    return new EnumMap<>(counts);
  }
}
