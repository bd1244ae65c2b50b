package io.oncefs.protocol.mirror;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a mirror, as the target cluster records it. Times are the wall clock of its leading
 * master.
 *
 * @param source the mirrored directory's path on the source cluster
 * @param heartbeatMillis when its process last reported
 * @param currentMillis the target has everything that the source had at this time; until the first
 *     copy is complete, when the mirror began
 * @param skippedBytes the bytes that the source dropped before they could be copied
 * @param skippedEntries how often an entry was left out because the target cannot have its path
 * @param problem why it cannot continue; empty if it can
 * @param silentMillis how long ago its process last reported; {@link #UNKNOWN} if the master does
 *     not say
 */
public record MirrorStatus(
    String path,
    String source,
    Phase phase,
    MirrorStep.Progress progress,
    long heartbeatMillis,
    long currentMillis,
    long skippedBytes,
    long skippedEntries,
    String problem,
    long silentMillis,
    Details details) {

  public static final long UNKNOWN = -1;

  /** Leaves time for an election, and for a second process to take over. */
  public static final long STOPPED_AFTER_MILLIS = 30_000;

  /**
   * How a mirror relates to the other site, and what it lacks.
   *
   * @param cluster null for a mirror of an early release, until a process has attached again
   * @param sourceMirror for a mirror that has changed its direction, the id of the one that it has
   *     replaced on the other site; otherwise 0
   * @param diverged the path of its directory of diverged data; empty if there is none
   * @param late whether some copies are {@linkplain MirrorStep.Postpone postponed}
   * @param incomplete the paths of the first of those, and of the entries that were moved in and
   *     are not complete; empty in a list of all mirrors
   * @param warning why data that the source encrypts is not encrypted here; empty if there is none
   */
  public record Details(
      long id,
      @Nullable SourceCluster cluster,
      SwitchStage stage,
      long sourceMirror,
      String diverged,
      boolean late,
      List<String> incomplete,
      String warning) {
    public static final Details NONE =
        new Details(0, null, SwitchStage.NONE, 0, "", false, List.of(), "");

    public static final int INCOMPLETE_MAX = 100;

    public Details {
      incomplete = List.copyOf(incomplete);
    }

    public Details withWarning(String text) {
      return new Details(id, cluster, stage, sourceMirror, diverged, late, incomplete, text);
    }

    public Details withIncomplete(List<String> paths) {
      return new Details(id, cluster, stage, sourceMirror, diverged, late, paths, warning);
    }
  }

  /** Returns this status with other details. */
  public MirrorStatus with(Details newDetails) {
    return new MirrorStatus(
        path,
        source,
        phase,
        progress,
        heartbeatMillis,
        currentMillis,
        skippedBytes,
        skippedEntries,
        problem,
        silentMillis,
        newDetails);
  }

  /** Returns this status with the time since the last heartbeat. */
  public MirrorStatus silentFor(long millis) {
    return new MirrorStatus(
        path,
        source,
        phase,
        progress,
        heartbeatMillis,
        currentMillis,
        skippedBytes,
        skippedEntries,
        problem,
        Math.max(0, millis),
        details);
  }

  /** Returns what the mirror is doing. */
  public Activity activity() {
    if (phase == Phase.PROMOTING || phase == Phase.PROMOTED) {
      return phase == Phase.PROMOTING ? Activity.PROMOTING : Activity.PROMOTED;
    } else if (details.stage().isSource()) {
      return Activity.SWITCHING;
    } else if (!problem.isEmpty()) {
      return Activity.FAILING;
    } else if (silentMillis >= STOPPED_AFTER_MILLIS) {
      return Activity.STOPPED;
    }
    return isComplete() ? Activity.FOLLOWING : Activity.COPYING;
  }

  /** Returns whether the first copy is complete, and that of everything that was moved in. */
  public boolean isComplete() {
    return phase != Phase.COPYING && !progress.listing() && !details.late();
  }

  /** What operators are told, which the public {@code MirrorInfo.State} describes. */
  public enum Activity {
    COPYING,
    FOLLOWING,
    PROMOTING,
    PROMOTED,
    FAILING,
    STOPPED,
    SWITCHING
  }

  /** A mirror only moves forward through these phases. */
  public enum Phase {
    /** The first copy is incomplete. */
    COPYING,
    FOLLOWING,
    /** The mirror is fenced, and its tails are being sealed. */
    PROMOTING,
    /** The tree is an ordinary one. */
    PROMOTED
  }
}
