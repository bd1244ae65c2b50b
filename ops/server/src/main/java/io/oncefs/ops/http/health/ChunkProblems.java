package io.oncefs.ops.http.health;

import io.oncefs.common.ShellWord;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.ops.http.view.ChunksSummary;
import io.oncefs.ops.text.Counted;
import io.oncefs.protocol.cluster.ServerInfo;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the problems of the chunks, as the leader sees them. */
final class ChunkProblems {
  private static final String NOT_COUNTED = "CHUNKS_NOT_COUNTED";

  private ChunkProblems() {}

  /**
   * Returns the problem that a follower reports, because it does not know the state of the chunks.
   *
   * @param leader the master to ask instead; null if none is known
   */
  static Problem notLeading(RaftStatus.@Nullable Leader leader) {
    return new Problem(
        NOT_COUNTED,
        1,
        Problem.DEGRADED,
        "this master is not the leader, and only the leader knows the health of the chunks",
        leader == null
            ? "try again when there is a leader; see oncefs raft status"
            : "oncefs cluster health -m " + ShellWord.of(MasterPorts.grpcOfRaft(leader.address())));
  }

  static List<Problem> of(
      ChunksSummary chunks, List<ServerInfo> servers, ServerCapacity capacity, Fixes fixes) {
    List<Problem> problems = new ArrayList<>();
    if (!chunks.counted()) {
      problems.add(
          new Problem(
              NOT_COUNTED,
              1,
              Problem.DEGRADED,
              "the new leader has not counted the chunks yet, so their health is unknown",
              "this finishes automatically; try again"));
    }
    add(
        problems,
        "CHUNKS_UNAVAILABLE",
        chunks.unavailable(),
        Problem.UNHEALTHY,
        "whose replicas are all on servers that do not answer",
        fixes.startChunkservers());
    add(
        problems,
        "CHUNKS_DAMAGED",
        chunks.damaged(),
        Problem.UNHEALTHY,
        "with a bad replica and no other that is known to be intact",
        "start the servers that hold other replicas; to list the damaged chunks: oncefs fsck /");
    add(
        problems,
        "CHUNKS_WITH_ONE_REPLICA",
        chunks.oneReplica(),
        Problem.DEGRADED,
        "with only one good replica, or no fragment to spare; such chunks are repaired first",
        ServerProblems.startOrAdd(servers, fixes));
    add(
        problems,
        "CHUNKS_UNDER_REPLICATED",
        chunks.underGoal(),
        Problem.DEGRADED,
        "with too few good replicas; "
            + Counted.of(chunks.copiesUnderWay(), "copy is", "copies are")
            + " under way"
            + ServerProblems.describeFullServers(servers, capacity),
        "re-replication is automatic; if too few servers have room, " + fixes.addChunkserver());
    add(
        problems,
        "CHUNKS_SHARING_RACK",
        chunks.sharingRack(),
        Problem.DEGRADED,
        "with too many replicas or fragments in one rack, or on one host without a rack; "
            + (chunks.balancing()
                ? "they move to other racks, unless the servers there are too full"
                : "no replica moves while balancing is stopped"),
        chunks.balancing()
            ? "replicas move automatically; if there is no room, in the rack with the fullest"
                + " servers "
                + fixes.addChunkserver()
            : "oncefs balance start");
    add(
        problems,
        "CHUNKS_NEED_MORE_RACKS",
        chunks.needingRacks(),
        Problem.DEGRADED,
        "whose erasure code cannot survive the loss of a rack, because too few racks have running"
            + " chunkservers",
        "start or add chunkservers in other racks, or keep the files replicated; 3+2 and 6+3 need"
            + " three racks, and 10+4 needs four");
    add(
        problems,
        "CHUNK_INDEX_WRONG",
        chunks.indexErrors(),
        Problem.DEGRADED,
        "about which the masters' index is wrong; health and repair read all chunks instead, which"
            + " is slower",
        "report this defect with the leader's log; if it lasts on one master only, replace that"
            + " master");
    return problems;
  }

  private static void add(
      List<Problem> problems, String code, long count, String severity, String what, String fix) {
    if (count > 0) {
      problems.add(
          new Problem(code, count, severity, Counted.of(count, "chunk") + " " + what, fix));
    }
  }
}
