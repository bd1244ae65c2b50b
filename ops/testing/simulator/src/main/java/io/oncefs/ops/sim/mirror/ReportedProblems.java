package io.oncefs.ops.sim.mirror;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.protocol.mirror.MirrorStatus;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the failures that a mirror process has reported, to find the one that a status shows.
 * The masters store only its message. That serves as an opaque key, so its wording does not matter.
 */
final class ReportedProblems {
  private final Map<String, Reason> reasons = new HashMap<>();

  void add(Failure failure) {
    reasons.put(failure.message(), failure.reason());
  }

  /** Returns {@code NONE} if the status shows none of the failures. */
  Reason reasonOf(MirrorStatus status) {
    return reasons.getOrDefault(status.problem(), Reason.Plain.NONE);
  }
}
