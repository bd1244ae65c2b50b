package io.oncefs.ops.http.health;

import io.oncefs.ops.text.Counted;
import io.oncefs.protocol.TierStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports tiers and erasure codes that cannot take chunks, and images that are damaged or missing.
 */
final class TierProblems {
  private TierProblems() {}

  static List<Problem> of(List<TierStatus> tiers) {
    List<Problem> problems = new ArrayList<>();
    for (TierStatus each : tiers) {
      boolean coded = each.tier().isCode();
      String tier =
          coded
              ? "erasure code " + each.tier().name()
              : "tier " + each.tier().name() + " (" + each.tier().url() + ")";
      if (!each.error().isEmpty()) {
        problems.add(
            new Problem(
                "TIER_FAILING",
                1,
                Problem.DEGRADED,
                tier + " fails: " + each.error(),
                coded
                    ? "restart or add chunkservers; until then, new chunks stay replicated and lost"
                        + " fragments may not be rebuilt"
                    : "check the object store, and the chunkservers' credentials for it; appends"
                        + " and reads of replicated chunks continue"));
      }
      if (each.damaged() > 0) {
        problems.add(
            new Problem(
                "TIER_DAMAGED",
                each.damaged(),
                Problem.UNHEALTHY,
                tier
                    + " has "
                    + Counted.of(
                        each.damaged(), coded ? "unreadable stripe" : "damaged or missing object"),
                (coded
                        ? "restart the chunkservers that held their fragments"
                        : "restore the objects in the bucket")
                    + ", or delete their files; to find them: oncefs fsck /"));
      }
    }
    return problems;
  }
}
