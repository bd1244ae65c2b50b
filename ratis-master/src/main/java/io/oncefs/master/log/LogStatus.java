package io.oncefs.master.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds one node's local view of the log, which may be out of date.
 *
 * @param roleElapsedMs how long the node has had this role
 * @param leaderReady whether it leads and has applied everything that earlier leaders logged
 * @param hasRoom whether its disk has enough free space to accept commands
 * @param leader the leader as this node knows it, or null
 * @param peers the other nodes, sorted by id
 * @param votersRequired the size of the smallest majority
 * @param votersResponsive the voters that replied within the election timeout, including this node;
 *     null unless it leads
 */
public record LogStatus(
    String groupId,
    NodeId node,
    String address,
    Role role,
    long roleElapsedMs,
    boolean leaderReady,
    Lifecycle lifecycle,
    boolean hasRoom,
    long term,
    @Nullable NodeId leader,
    Indices log,
    int voters,
    int votersRequired,
    @Nullable Integer votersResponsive,
    List<Peer> peers) {

  public LogStatus {
    peers = List.copyOf(peers);
  }

  /** The Raft role of a node. */
  public enum Role {
    LEADER,
    CANDIDATE,
    FOLLOWER,
    LISTENER
  }

  /** The lifecycle state of the log on this node. */
  public enum Lifecycle {
    STARTING,
    RUNNING,
    PAUSED,
    CLOSED,
    FAILED
  }

  /**
   * Holds this node's progress through the log. An index is -1 if there is no such entry or
   * snapshot.
   */
  public record Indices(
      long lastIndex,
      long flushedIndex,
      long committedIndex,
      long appliedIndex,
      long snapshotIndex) {
    public long applyLag() {
      return Math.max(0, committedIndex - appliedIndex);
    }
  }

  /**
   * Describes another node.
   *
   * @param address host:port of its Raft port
   * @param matchIndex the last entry that it is known to hold; null unless this node leads, as is
   *     {@code nextIndex}
   * @param commitIndex its last reported commit index, or null
   * @param lastContactMs the time since the last contact with it; a follower knows this only for
   *     the leader
   * @param healthy whether that contact was within the election timeout; null if this node cannot
   *     know
   */
  public record Peer(
      NodeId id,
      String address,
      Role role,
      boolean voter,
      @Nullable Long matchIndex,
      @Nullable Long nextIndex,
      @Nullable Long commitIndex,
      @Nullable Long lastContactMs,
      @Nullable Boolean healthy) {}
}
