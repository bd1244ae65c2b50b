package io.oncefs.ops.http.health;

import io.oncefs.master.archive.ArchiveStatus;
import io.oncefs.master.leader.salvage.SalvageStatus;
import io.oncefs.master.log.LogStatus;
import io.oncefs.ops.http.view.DiskRow;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.protocol.cluster.ServerInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The document behind {@code /v1/cluster/health}: one master's view of the whole cluster. */
public record ClusterHealth(
    int schema,
    String clusterId,
    String node,
    String role,
    String health,
    List<Problem> problems,
    Archive archive) {
  private static final int SCHEMA = 1;

  /**
   * This master's view of the archive.
   *
   * @param location empty if it has none
   * @param key the fingerprint of its key; empty if it has no usable one
   * @param verifiedAtMs when it last read all that a restore needs; 0 unless it leads and has done
   *     so
   */
  public record Archive(String location, String key, long verifiedAtMs) {}

  /**
   * Collects the problems.
   *
   * @param lookup returns the disks of the chunkservers that have the given stores
   */
  public static ClusterHealth of(
      MasterView master, Function<List<ServerInfo>, List<DiskRow>> lookup) {
    LogStatus log = master.log();
    ArchiveStatus archive = master.archive();
    Fixes fixes = new Fixes(master);
    List<Problem> problems = new ArrayList<>(RaftProblems.of(log, fixes));
    List<String> configured = master.configuredMasters();
    if (log.voters() < configured.size()) {
      problems.add(RaftProblems.tooFewVoters(log, configured, fixes));
    }
    problems.addAll(RaftProblems.crowdedRacks(log, master.masterRacks(), master.servers()));
    problems.addAll(SecurityStatus.problems(master));
    ServerCapacity capacity = new ServerCapacity(master.chunkBytes());
    List<ServerInfo> servers = master.servers();
    DiskProblems disks = new DiskProblems(servers, capacity, lookup);
    problems.addAll(ServerProblems.of(servers, master.minimumReplicas(), capacity, disks, fixes));
    problems.addAll(WriterProblems.of(disks.rows()));
    if (log.role() == LogStatus.Role.LEADER) {
      problems.addAll(UpgradeProblems.of(master.upgrade()));
      problems.addAll(ChunkProblems.of(master.chunks(), master.servers(), capacity, fixes));

      problems.addAll(TransactionProblems.of(master.transactions()));
      SalvageStatus salvage = master.salvage();
      String confirmAdvice = RecoveryProblems.confirmAdvice(salvage);
      problems.addAll(TierProblems.of(master.tiers(), confirmAdvice));
      problems.addAll(LockProblems.of(master.locks(), confirmAdvice));
      problems.addAll(MirrorProblems.of(master.mirrors()));
      master.shortFeeds().forEach(each -> problems.add(MirrorProblems.shortFeed(each)));
      master.refusedBatches().forEach(each -> problems.add(IngestProblems.of(each)));
      problems.addAll(RecoveryProblems.of(archive, salvage, confirmAdvice));
    } else {
      problems.add(ChunkProblems.notLeading(RaftStatus.leader(log, master)));
    }
    return new ClusterHealth(
        SCHEMA,
        master.clusterId(),
        master.id(),
        log.role().name(),
        Problem.worst(problems),
        fixes.complete(problems),
        new Archive(archive.location(), archive.key(), archive.verifiedMillis()));
  }
}
