package io.oncefs.protocol;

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
    String problem) {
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
