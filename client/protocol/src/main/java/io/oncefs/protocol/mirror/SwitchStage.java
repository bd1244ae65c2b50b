package io.oncefs.protocol.mirror;

/**
 * Says how far a change of a mirror's direction has come, on one of its two sites.
 *
 * <pre>
 * site        from            step        to
 * old source  (writable)      Freeze      DRAINING
 * old source  DRAINING        Thaw        (writable)
 * old source  DRAINING        HandOver    HANDED_OVER
 * new source  NONE            Promote     TOOK_OVER
 * old source  HANDED_OVER     Follow      NONE
 * old source  (writable)      Reverse     MOVING_ASIDE, and then REUSING
 * old source  REUSING         Heartbeat   NONE, once the first copy is complete
 * </pre>
 */
public enum SwitchStage {
  NONE,
  /**
   * The tree is read-only, and its mirror is catching up. The switchover can still be cancelled.
   */
  DRAINING,
  /** The other site has everything, and may be writable already. */
  HANDED_OVER,
  /** The mirror was promoted by a switchover, so its source is to follow it. */
  TOOK_OVER,
  /** The old tree is being moved into the directory of diverged data. */
  MOVING_ASIDE,
  /** The first copy takes from the old tree whatever both sites have. */
  REUSING;

  /**
   * Returns whether the tree is read-only for a switchover, and does not follow the other site yet.
   */
  public boolean isSource() {
    return this == DRAINING || this == HANDED_OVER;
  }

  /** Returns whether the old tree is still needed for the first copy. */
  public boolean isReversing() {
    return this == MOVING_ASIDE || this == REUSING;
  }
}
