package io.oncefs.master.model.row;

import io.oncefs.common.FileId;
import io.oncefs.master.model.Stamp;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.MirrorStep.Progress;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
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
    @Nullable Pending pending,
    Pairing pairing) {
  public static final String STAGING_PREFIX = ".oncefs-mirror-";

  /** The process and the session that may change the mirror. */
  public record Lease(long holder, long session, boolean failback, Stamp renewed) {}

  /**
   * How the mirror relates to the other site, since feature level 9.
   *
   * @param diverged null unless a reversal or a forced promotion has set data aside
   */
  public record Pairing(
      @Nullable SourceCluster cluster,
      SwitchStage stage,
      long sourceMirror,
      @Nullable FileId diverged) {
    public static final Pairing NONE = new Pairing(null, SwitchStage.NONE, 0, null);

    public Pairing withCluster(@Nullable SourceCluster newCluster) {
      return new Pairing(newCluster, stage, sourceMirror, diverged);
    }

    public Pairing withDiverged(FileId directory) {
      return new Pairing(cluster, stage, sourceMirror, directory);
    }
  }

  /**
   * What operators are told about the mirror.
   *
   * @param fileProblem why some files cannot be copied, while the others are
   */
  public record Health(
      long currentMillis,
      long skippedBytes,
      long skippedEntries,
      String problem,
      String fileProblem) {
    /** Returns the health of a new mirror. */
    public static Health since(long millis) {
      return new Health(millis, 0, 0, "", "");
    }

    public Health withFileProblem(String newProblem) {
      return new Health(currentMillis, skippedBytes, skippedEntries, problem, newProblem);
    }

    public Health with(String newProblem) {
      return new Health(currentMillis, skippedBytes, skippedEntries, newProblem, fileProblem);
    }

    public Health currentAt(long millis) {
      return new Health(millis, skippedBytes, skippedEntries, "", fileProblem);
    }

    public Health skipping(long bytes, long entries) {
      return new Health(
          currentMillis, skippedBytes + bytes, skippedEntries + entries, problem, fileProblem);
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
    return new MirrorRow(
        id, createdMillis, source, newPhase, progress, lease, health, pending, pairing);
  }

  public MirrorRow with(Progress newProgress) {
    return new MirrorRow(
        id, createdMillis, source, phase, newProgress, lease, health, pending, pairing);
  }

  public MirrorRow with(Lease newLease) {
    return new MirrorRow(
        id, createdMillis, source, phase, progress, newLease, health, pending, pairing);
  }

  public MirrorRow with(Health newHealth) {
    return new MirrorRow(
        id, createdMillis, source, phase, progress, lease, newHealth, pending, pairing);
  }

  public MirrorRow withPending(@Nullable Pending newPending) {
    return new MirrorRow(
        id, createdMillis, source, phase, progress, lease, health, newPending, pairing);
  }

  public MirrorRow with(Pairing newPairing) {
    return new MirrorRow(
        id, createdMillis, source, phase, progress, lease, health, pending, newPairing);
  }

  public MirrorRow with(SwitchStage newStage) {
    return with(
        new Pairing(pairing.cluster(), newStage, pairing.sourceMirror(), pairing.diverged()));
  }

  public SwitchStage stage() {
    return pairing.stage();
  }
}
