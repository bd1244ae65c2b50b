package io.oncefs.protocol.mirror;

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
    long silentMillis) {

  public static final long UNKNOWN = -1;

  /** Leaves time for an election, and for a second process to take over. */
  public static final long STOPPED_AFTER_MILLIS = 30_000;

  /** Creates a status as it is stored, without regard to the present time. */
  public MirrorStatus(
      String path,
      String source,
      Phase phase,
      MirrorStep.Progress progress,
      long heartbeatMillis,
      long currentMillis,
      long skippedBytes,
      long skippedEntries,
      String problem) {
    this(
        path,
        source,
        phase,
        progress,
        heartbeatMillis,
        currentMillis,
        skippedBytes,
        skippedEntries,
        problem,
        UNKNOWN);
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
        Math.max(0, millis));
  }

  /** Returns what the mirror is doing. */
  public Activity activity() {
    if (phase == Phase.PROMOTING || phase == Phase.PROMOTED) {
      return phase == Phase.PROMOTING ? Activity.PROMOTING : Activity.PROMOTED;
    } else if (!problem.isEmpty()) {
      return Activity.FAILING;
    } else if (silentMillis >= STOPPED_AFTER_MILLIS) {
      return Activity.STOPPED;
    }
    return isComplete() ? Activity.FOLLOWING : Activity.COPYING;
  }

  /** Returns whether the first copy is complete, and that of everything that was moved in. */
  public boolean isComplete() {
    return phase != Phase.COPYING && !progress.listing();
  }

  /** What operators are told, which the public {@code MirrorInfo.State} describes. */
  public enum Activity {
    COPYING,
    FOLLOWING,
    PROMOTING,
    PROMOTED,
    FAILING,
    STOPPED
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
