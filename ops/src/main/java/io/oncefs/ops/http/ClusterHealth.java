package io.oncefs.ops.http;

import io.oncefs.master.log.LogStatus;
import java.util.ArrayList;
import java.util.List;

/** The document behind {@code /v1/cluster/health}: what one master thinks of the whole cluster. */
public record ClusterHealth(
    int schema, String clusterId, String node, String role, String health, List<Problem> problems) {
  private static final int SCHEMA = 1;

  static ClusterHealth of(MasterView master) {
    LogStatus log = master.log();
    List<Problem> problems = new ArrayList<>(RaftProblems.of(log));
    if (log.voters() < master.mastersConfigured()) {
      problems.add(RaftProblems.tooFewVoters(log.voters(), master.mastersConfigured()));
    }
    Room room = new Room(master.chunkBytes());
    problems.addAll(ServerProblems.of(master.servers(), master.minimumReplicas(), room));
    if (log.role() == LogStatus.Role.LEADER) {
      problems.addAll(ChunkProblems.of(master.chunks(), master.servers(), room));
    } else {
      problems.add(ChunkProblems.notLeading(RaftStatus.leader(log, master)));
    }
    return new ClusterHealth(
        SCHEMA,
        master.clusterId(),
        master.id(),
        log.role().name(),
        Problem.worst(problems),
        problems);
  }
}
