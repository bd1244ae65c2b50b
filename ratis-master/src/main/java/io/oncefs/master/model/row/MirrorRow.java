package io.oncefs.master.model.row;

import io.oncefs.master.model.Stamp;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.MirrorStep.Progress;
import org.jspecify.annotations.Nullable;

/**
 * Stores a mirror on its target cluster. {@link MirrorStatus} describes the fields.
 *
 * @param id from the same counter as the ids of files and transactions
 * @param pending null unless the mirror has an open transaction
 */
public record MirrorRow(
    long id,
    long createdMillis,
    String source,
    Phase phase,
    Progress progress,
    Lease lease,
    Health health,
    @Nullable Pending pending) {
  public static final String STAGING_PREFIX = ".oncefs-mirror-";

  /** The process and the session that may change the mirror. */
  public record Lease(long holder, long session, boolean failback, Stamp renewed) {}

  /** What operators are told about the mirror. */
  public record Health(long currentMillis, long skippedBytes, long skippedEntries, String problem) {
    public Health with(String newProblem) {
      return new Health(currentMillis, skippedBytes, skippedEntries, newProblem);
    }

    public Health currentAt(long millis) {
      return new Health(millis, skippedBytes, skippedEntries, "");
    }

    public Health skipping(long bytes, long entries) {
      return new Health(currentMillis, skippedBytes + bytes, skippedEntries + entries, problem);
    }
  }

  /** A transaction of the mirror, with what its commit records. */
  public record Pending(long transaction, MirrorStep.Begin begin) {}

  /** Returns whether the mirror's process may still change it. */
  public boolean isRunning() {
    return phase == Phase.COPYING || phase == Phase.FOLLOWING;
  }

  /** Returns the name of the directory in which copies wait until they are complete. */
  public String stagingName() {
    return STAGING_PREFIX + createdMillis;
  }

  public MirrorRow with(Phase newPhase) {
    return new MirrorRow(id, createdMillis, source, newPhase, progress, lease, health, pending);
  }

  public MirrorRow with(Progress newProgress) {
    return new MirrorRow(id, createdMillis, source, phase, newProgress, lease, health, pending);
  }

  public MirrorRow with(Lease newLease) {
    return new MirrorRow(id, createdMillis, source, phase, progress, newLease, health, pending);
  }

  public MirrorRow with(Health newHealth) {
    return new MirrorRow(id, createdMillis, source, phase, progress, lease, newHealth, pending);
  }

  public MirrorRow withPending(@Nullable Pending newPending) {
    return new MirrorRow(id, createdMillis, source, phase, progress, lease, health, newPending);
  }
}
