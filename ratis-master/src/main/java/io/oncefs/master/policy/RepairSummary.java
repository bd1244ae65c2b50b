package io.oncefs.master.policy;

/**
 * Summarizes the sealed chunks as of the leader's last complete scan. It is all zeros on other
 * masters.
 *
 * @param chunks the number of sealed chunks
 * @param underGoal chunks with fewer healthy replicas than their replication factor
 * @param lastCopy those of them with only one healthy or only one readable replica
 * @param unavailable chunks, including open ones, whose replicas are all on offline chunkservers
 * @param sharingRack chunks with two healthy replicas in one rack although another rack has none
 * @param waiting chunks in the backlog, whose copies are not ordered yet
 * @param damaged chunks with a bad replica and no verified intact one
 * @param moved the moves that the balancer has ordered since this node became the leader
 */
public record RepairSummary(
    long chunks,
    long underGoal,
    long lastCopy,
    long unavailable,
    long sharingRack,
    long waiting,
    long damaged,
    long moved) {
  public static final RepairSummary NONE = new RepairSummary(0, 0, 0, 0, 0, 0, 0, 0);

  /**
   * Returns this summary with one more chunk.
   *
   * @param good its healthy replicas
   * @param readable those, plus its replicas on running chunkservers that are decommissioning or in
   *     maintenance
   * @param crowded whether two replicas share a rack unnecessarily
   */
  RepairSummary with(long good, long readable, int goal, boolean crowded) {
    return new RepairSummary(
        chunks + 1,
        underGoal + (good < goal ? 1 : 0),
        lastCopy + ((good == 1 || readable == 1) && goal > 1 ? 1 : 0),
        unavailable + (readable == 0 ? 1 : 0),
        sharingRack + (crowded ? 1 : 0),
        waiting,
        damaged,
        moved);
  }

  RepairSummary waiting(long number) {
    return new RepairSummary(
        chunks, underGoal, lastCopy, unavailable, sharingRack, number, damaged, moved);
  }

  /** Returns this summary with the number of damaged chunks replaced. */
  public RepairSummary damaged(long number) {
    return new RepairSummary(
        chunks, underGoal, lastCopy, unavailable, sharingRack, waiting, number, moved);
  }

  /** Returns this summary with more unavailable chunks added. */
  public RepairSummary withUnavailable(long number) {
    return new RepairSummary(
        chunks, underGoal, lastCopy, unavailable + number, sharingRack, waiting, damaged, moved);
  }

  RepairSummary moved(long number) {
    return new RepairSummary(
        chunks, underGoal, lastCopy, unavailable, sharingRack, waiting, damaged, number);
  }
}
