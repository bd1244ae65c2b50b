package io.oncefs.client;

import java.time.Instant;
import java.util.List;

/**
 * The state of a mirror, as its target cluster records it. Times are the wall clock of that
 * cluster's leading master.
 *
 * @param path the directory on the target cluster
 * @param source the directory on the source cluster
 * @param lastHeartbeat when its process last reported
 * @param currentAsOf the mirror has everything that the source had at this time; until the first
 *     copy is complete, when it began
 * @param skippedBytes the bytes that the source trimmed before they could be copied
 * @param skippedEntries how often an entry was left out, because its path is too long or reserved
 *     on the target
 * @param problem why it cannot continue; empty if no problem was reported
 * @param complete whether its first copy, and that of everything that was moved into the tree, is
 *     complete, so that it can be promoted without force
 * @param sourceMasters the masters of the source cluster, as its process has named them; empty
 *     below feature level 9
 * @param diverged the directory with the data that a reversal or a forced promotion has set aside;
 *     empty if there is none
 * @param incomplete the first 100 files and directories that are not copied completely, if they are
 *     known
 * @param warning why data that the source encrypts in its tiers is not encrypted here, such as a
 *     key that this cluster lacks; empty if there is no such data. It does not stop the mirror.
 */
public record MirrorInfo(
    String path,
    String source,
    State state,
    Instant lastHeartbeat,
    Instant currentAsOf,
    long skippedBytes,
    long skippedEntries,
    String problem,
    boolean complete,
    String sourceMasters,
    String diverged,
    List<String> incomplete,
    String warning) {

  /** Copies the list. */
  public MirrorInfo {
    incomplete = List.copyOf(incomplete);
  }

  /** The states of a mirror. */
  public enum State {
    /** The first copy is incomplete, or that of something that was moved into the tree. */
    COPYING,
    /** The copy is complete, and a process keeps it current. */
    FOLLOWING,
    /** A promotion has begun, and completes when it is repeated. */
    PROMOTING,
    /** The tree is writable, and no longer follows its source. */
    PROMOTED,
    /** Its process has reported a {@link MirrorInfo#problem}, and may have ended because of it. */
    FAILING,
    /** No process has reported for 30 seconds. */
    STOPPED,
    /**
     * The tree was the source, and is read-only for a {@linkplain MirrorPair#switchover
     * switchover}.
     */
    SWITCHING
  }
}
