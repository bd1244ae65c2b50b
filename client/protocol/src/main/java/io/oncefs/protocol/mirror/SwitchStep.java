package io.oncefs.protocol.mirror;

import io.oncefs.common.FileId;
import io.oncefs.protocol.feed.FeedPosition;

/**
 * A step that changes the direction of a mirror. It is sent to the old source, and needs feature
 * level 9. See {@link SwitchStage}.
 *
 * <p>The session of its change is the id of the mirror that the sender has seen at the path, or 0
 * if it has seen none. So the step of a process that was paused cannot affect a later switch.
 */
public sealed interface SwitchStep extends MirrorStep {
  @Override
  default boolean needsSession() {
    return false;
  }

  /**
   * The mirror on the other site, whose directory becomes the new source.
   *
   * @param mirror its id
   */
  record Peer(SourceCluster cluster, String path, long mirror) {
    /**
     * Returns whether a mirror was begun to follow this one. Ids are unique only within a cluster.
     */
    public boolean isSourceOf(MirrorStatus other) {
      SourceCluster recorded = other.details().cluster();
      return other.details().sourceMirror() == mirror
          && recorded != null
          && recorded.id().equals(cluster.id());
    }
  }

  /**
   * Makes the tree read-only, and seals its tails.
   *
   * @param copiesLocks whether the sender gives the other site the tree's locks before the
   *     handover. It is false in the entries of version 0.3.0.
   */
  record Freeze(Peer peer, boolean copiesLocks) implements SwitchStep {}

  /** Makes a frozen tree writable again. */
  record Thaw() implements SwitchStep {}

  /**
   * Makes a file of the frozen tree the copy of its own copy.
   *
   * @param source the id of that copy on the other site
   * @param truncations how often that copy was truncated
   * @param lastChunk the id of its last chunk; 0 if it has none
   */
  record Adopt(FileId file, FileId source, long truncations, long lastChunk)
      implements SwitchStep {}

  /**
   * Allows the other site to be promoted. The tree cannot be thawed afterwards.
   *
   * @param start the position in the other site's feed at which both trees are equal
   */
  record HandOver(FeedPosition start) implements SwitchStep {}

  /** Makes the tree an ordinary mirror, after the other site was promoted. */
  record Follow() implements SwitchStep {}

  /**
   * Moves the tree's entries into a directory of diverged data, and makes it a new mirror of the
   * promoted one.
   *
   * @param start where that mirror begins in the other site's feed
   */
  record Reverse(Peer peer, FeedPosition start) implements SwitchStep {}
}
