package io.oncefs.master.ratis;

import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.master.log.AppliedEntry;
import io.oncefs.master.log.CommandApplier;
import io.oncefs.master.log.CommandLog;
import io.oncefs.master.log.CommandLog.Priority;
import io.oncefs.master.log.CommandTooLarge;
import io.oncefs.master.log.LeaderInfo;
import io.oncefs.master.log.LeadershipListener;
import io.oncefs.master.log.LogAdmin;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.LogUnavailable;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.PeerCalls;
import io.oncefs.master.log.PeerStatus;
import io.oncefs.master.log.Voter;
import io.oncefs.master.ratis.membership.Member;
import io.oncefs.master.ratis.membership.VoterChange;
import io.oncefs.master.ratis.read.CheckedReads;
import io.oncefs.master.ratis.read.LogReads;
import io.oncefs.master.ratis.read.RatisLeaderState;
import io.oncefs.master.ratis.read.ReadIndexCheck;
import io.oncefs.master.ratis.snapshot.LogHold;
import io.oncefs.master.ratis.snapshot.SnapshotVerifier;
import io.oncefs.master.ratis.storage.LogDiskSpace;
import io.oncefs.master.ratis.storage.LogRecovery;
import io.oncefs.master.ratis.storage.LogStartFailed;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.storage.RaftFaults;
import io.oncefs.master.ratis.storage.SnapshotFiles;
import io.oncefs.master.ratis.storage.VoteFile;
import io.oncefs.master.ratis.storage.VotersFile;
import io.oncefs.master.ratis.submit.CallCompleter;
import io.oncefs.master.ratis.submit.EntrySender;
import io.oncefs.master.ratis.submit.LocalClient;
import io.oncefs.master.ratis.submit.SubmissionQueue;
import io.oncefs.master.ratis.workaround.BoundedClose;
import io.oncefs.master.ratis.workaround.CheckQuorum;
import io.oncefs.master.ratis.workaround.DurableVote;
import io.oncefs.master.ratis.workaround.ElectionGuard;
import io.oncefs.master.ratis.workaround.GuardedGrpcFactory;
import io.oncefs.master.ratis.workaround.GuardedLogAppender;
import io.oncefs.master.ratis.workaround.PeerReconnector;
import io.oncefs.master.ratis.workaround.RaftRpcSerializer;
import io.oncefs.master.ratis.workaround.RatisExitGuard;
import io.oncefs.master.ratis.workaround.ReceivedVotes;
import io.oncefs.master.ratis.workaround.RoleReader;
import io.oncefs.master.ratis.workaround.StuckDiskMonitor;
import io.oncefs.master.ratis.workaround.StuckTransfers;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.TableStore;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.ConnectionLimit;
import io.oncefs.runtime.Host;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements one node of the replicated log on Apache Ratis.
 *
 * <p>It applies entries to the given tables, and replaces their content when a leader sends a
 * snapshot. It does not own the tables, so close them after the log. A fault, such as an entry that
 * cannot be applied or a log that cannot be written, is reported to the host once and stops the
 * node.
 */
public final class RatisCommandLog implements CommandLog, LogAdmin {
  private static final Logger LOG = LoggerFactory.getLogger(RatisCommandLog.class);

  /**
   * The size limit of a batch of commands. Snapshots and purges count entries, so entries must stay
   * small.
   */
  private static final int BATCH_BYTES_MAX = 16 << 10;

  /** How long to wait for the rest of Ratis once the log itself is closed. */
  private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

  private final RatisConfig config;
  private final TableStore tables;
  private final SnapshotFiles snapshots;
  private final LogLoops loops;
  private final LogDiskSpace diskSpace;
  private final LogHold hold;
  private final RaftFaults faults;
  private final SubmissionQueue submissions;
  private final EntrySender entries;
  private final LogReads reads;
  private final FastFailover failover;
  private final MasterStateMachine stateMachine;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final LocalClient client;
  private final CheckQuorum checkQuorum;
  private final CallCompleter completer;
  private final DurableVote vote;
  private final ElectionGuard electionGuard;
  private final RaftRpcSerializer serializer;
  private final VoterChanges voterChanges;
  private final PeerReconnector reconnector;

  private RatisCommandLog(
      RatisConfig config,
      MasterStorage storage,
      TableStore tables,
      CommandApplier applier,
      SnapshotFiles snapshots,
      LogLoops loops,
      PeerCalls peerCalls,
      ConnectionLimit connections,
      Host host)
      throws IOException {
    this.config = config;
    this.tables = tables;
    this.snapshots = snapshots;
    this.loops = loops;
    this.diskSpace = LogDiskSpace.in(storage.raft(), config.sizes());
    this.hold =
        new LogHold(
            config.snapshots(),
            Runtime.getRuntime().maxMemory(),
            new HeldFiles(storage.raftGroup(), snapshots, diskSpace),
            host.clock());
    this.faults = new RaftFaults(host.faults(), diskSpace);
    this.submissions =
        new SubmissionQueue(
            BATCH_BYTES_MAX, config.sizes().pendingCommands(), config.sizes().pendingBytes());
    CheckedReads checkedReads =
        new CheckedReads(
            new ReadIndexCheck(
                peerCalls, host.clock(), loops.completions(), config.timing().request()));
    ReceivedVotes receivedVotes = new ReceivedVotes();
    this.reconnector = new PeerReconnector(host, config.timing(), this::reconnect);
    this.failover =
        new FastFailover(peerCalls, host.clock(), loops.calls(), config.timing().electionMax());
    this.stateMachine =
        new MasterStateMachine(
            tables,
            applier,
            snapshots,
            hold,
            VotersFile.in(storage.raftGroup()),
            submissions,
            loops.leadership(),
            checkedReads.readIndexCheck(),
            faults);
    RaftGroupId group = RaftGroupId.valueOf(uuid(storage.identity().group()));
    List<RaftPeer> voters =
        storage.initialVoters(config.quorum()).stream().map(Member::peer).toList();
    this.server =
        RaftServer.newBuilder()
            .setServerId(config.self().peer().getId())
            .setGroup(RaftGroup.valueOf(group, voters))
            .setStateMachine(stateMachine)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setProperties(RatisProperties.of(config, storage.raft()))
            .setParameters(
                GuardedGrpcFactory.parameters(
                    transportParts(checkedReads, receivedVotes, connections, host.clock()),
                    config.tls()))
            .build();
    this.division = server.getDivision(group);
    this.vote =
        new DurableVote(division, VoteFile.in(storage.raftGroup()), loops.completions(), faults);
    this.serializer =
        new RaftRpcSerializer(division, vote, snapshots, faults, config.timing().request());
    this.electionGuard = new ElectionGuard(division, receivedVotes, vote, faults);
    this.completer = new CallCompleter(config.self().id(), division, loops.completions());
    this.checkQuorum = new CheckQuorum(division, config.timing().electionMax());
    ClientId clientId = ClientId.valueOf(uuid(host.entropy().nextId()));
    this.client =
        new LocalClient(clientId, division, config.timing().request().toMillis(), loops.calls());
    this.entries =
        new EntrySender(
            config.self().id(),
            submissions,
            client::nextCallId,
            client::write,
            loops.completions(),
            host.clock(),
            faults::fatal);
    this.reads =
        new LogReads(new RatisLeaderState(division, tables), client, checkedReads, completer);
    this.voterChanges = new VoterChanges(division, client, completer, this::status);
  }

  /**
   * Passes the serializer and the election guard lazily, because they need the server that is built
   * from these parts.
   */
  private GuardedGrpcFactory.Parts transportParts(
      CheckedReads checkedReads,
      ReceivedVotes receivedVotes,
      ConnectionLimit connections,
      Clock clock) {
    SnapshotVerifier verifier =
        new SnapshotVerifier(tables::verify, loops.checks(), clock, faults::fatal);
    return new GuardedGrpcFactory.Parts(
        checkedReads,
        () -> serializer,
        receivedVotes,
        () -> electionGuard.requireWon(),
        new GuardedLogAppender.Node(this::resign, verifier::isVerified, hold::watch),
        reconnector,
        connections,
        failover::suspect);
  }

  private void reconnect(RaftPeerId peer) {
    server.getServerRpc().handleException(peer, new IOException(peer + " does not answer"), true);
  }

  /**
   * Starts the node on a directory that was opened and checked.
   *
   * @param tables the tables in that directory; they may lack some or all of the entries that were
   *     applied
   * @param peerCalls asks the other masters for their status
   * @param connections limits the connections to the Raft port
   * @throws io.oncefs.master.ratis.storage.StorageRefused if the log and the tables are
   *     inconsistent
   * @throws LogStartFailed if the port is in use or Ratis cannot read its files
   */
  public static RatisCommandLog start(
      RatisConfig config,
      MasterStorage storage,
      TableStore tables,
      CommandApplier applier,
      PeerCalls peerCalls,
      ConnectionLimit connections,
      Host host)
      throws IOException {
    RatisExitGuard.disableExits();
    RatisExitGuard.requireFreePort(config.self(), config.bindHost());
    LOG.info("starting the log of {} in {}: {}", storage.identity(), storage.directory(), config);
    SnapshotFiles snapshots = new SnapshotFiles(storage.raftGroup(), storage.identity().cluster());
    new LogRecovery(storage, tables, snapshots).run();
    LogLoops loops = LogLoops.of(host, config.self().id());
    RatisCommandLog log = null;
    try {
      log =
          new RatisCommandLog(
              config, storage, tables, applier, snapshots, loops, peerCalls, connections, host);
      log.server.start();
      log.failover.attach(new RatisFollower(log.division, log.serializer, log.diskSpace));
      log.watchDisk();
      log.watchFollowers();
      return log;
    } catch (IOException | RuntimeException e) {
      if (log == null) {
        loops.close();
      } else {
        log.kill();
      }
      throw new LogStartFailed(
          "cannot start the log in " + storage.directory() + ": " + e.getMessage(), e);
    }
  }

  private static UUID uuid(Id128 id) {
    return new UUID(id.high(), id.low());
  }

  private void watchDisk() {
    vote.watch();
    new StuckDiskMonitor(division, loops.completions(), config.timing().stuckDisk(), this::resign)
        .watch();
  }

  private void watchFollowers() {
    DivisionInfo info = division.getInfo();
    reconnector.watch(
        loops.completions(),
        () -> info.isLeader() ? RoleReader.of(info) : RoleInfoProto.getDefaultInstance());
  }

  private void resign(String reason) {
    LOG.warn("this master is stepping down as leader: {}", reason);
    var _ =
        stepDown()
            .whenComplete((done, failure) -> {
              if (failure != null) {
                LOG.warn("stepping down as leader failed: {}", failure.getMessage());
              }
            });
  }

  @Override
  public CompletableFuture<byte[]> submit(byte[] command) {
    return submit(command, Priority.SERVER, 1);
  }

  @Override
  public CompletableFuture<byte[]> submit(byte[] command, Priority priority, int callers) {
    int limit = config.sizes().commandBytesMax();
    if (command.length > limit) {
      return CompletableFuture.failedFuture(new CommandTooLarge(command.length, limit));
    }
    if (!faults.isRunning()) {
      return CompletableFuture.failedFuture(closed());
    }
    if (!division.getInfo().isLeader()) {
      return CompletableFuture.failedFuture(completer.notLeader());
    }
    if (checkQuorum.isLost()) {
      return CompletableFuture.failedFuture(
          new LogUnavailable("the leader cannot reach a majority of the masters", null));
    }
    if (!diskSpace.hasReserve()) {
      return CompletableFuture.failedFuture(new LogUnavailable(diskSpace.problem(), null));
    }
    CompletableFuture<byte[]> answer = submissions.add(command, priority, callers);
    entries.sendNext();
    return answer;
  }

  private static LogUnavailable closed() {
    return new LogUnavailable("the log is closed", null);
  }

  @Override
  public CompletableFuture<Void> linearize() {
    return faults.isRunning() ? reads.linearize() : CompletableFuture.failedFuture(closed());
  }

  @Override
  public @Nullable LeaderInfo leaderInfo() {
    return faults.isRunning() ? reads.leaderInfo() : null;
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeId target) {
    StuckTransfers recovery =
        new StuckTransfers(
            () ->
                client.change(
                    VoterChange.of(division.getRaftConf().getCurrentPeers(), Set.of(), List.of())),
            () -> client.transfer(null));
    return completer.done(recovery.guard(client.transfer(target)));
  }

  @Override
  public CompletableFuture<Void> stepDown() {
    return completer.done(client.transfer(null));
  }

  @Override
  public CompletableFuture<Long> triggerSnapshot() {
    long applied = tables.applied().index();
    stateMachine.onSnapshotRequested();
    return completer.of(client.snapshot().thenApply(reply -> snapshotIndex(reply, applied)));
  }

  /** During a {@link LogHold}, Ratis does not learn the index of the snapshot that was taken. */
  private long snapshotIndex(RaftClientReply reply, long appliedBefore) {
    SnapshotInfo latest = snapshots.getLatestSnapshot();
    return reply.getLogIndex() < 0 && latest != null && latest.getIndex() >= appliedBefore
        ? latest.getIndex()
        : reply.getLogIndex();
  }

  @Override
  public CompletableFuture<Void> changeVoters(Set<NodeId> leaving, List<Voter> joining) {
    return voterChanges.join(leaving, joining);
  }

  @Override
  public @Nullable AppliedEntry read(long index) throws IOException {
    LogEntryProto entry;
    try {
      entry = division.getRaftLog().get(index);
    } catch (IllegalStateException closed) {
      throw new IOException("the log is closed", closed);
    }
    return entry == null
        ? null
        : new AppliedEntry(
            new AppliedPosition(entry.getTerm(), index),
            Slice.of(entry.getStateMachineLogEntry().getLogData().toByteArray()));
  }

  @Override
  public LogStatus status() {
    SnapshotInfo snapshot = snapshots.getLatestSnapshot();
    return new StatusReader(config, division)
        .read(
            tables.applied().index(),
            snapshot == null ? -1 : snapshot.getIndex(),
            diskSpace.hasReserve(),
            faults.hasFailed());
  }

  @Override
  public PeerStatus peerStatus() {
    return failover.peerStatus(division.getInfo().getCurrentTerm());
  }

  @Override
  public boolean isReadyLeader() {
    DivisionInfo info = division.getInfo();
    return faults.isRunning() && info.isLeader() && info.isLeaderReady();
  }

  @Override
  public boolean hasRoom() {
    return diskSpace.hasReserve();
  }

  RaftServer.Division division() {
    return division;
  }

  /** Whether this node's disk has enough free space for an election. */
  public boolean permitsElection() {
    return diskSpace.permitsElection();
  }

  @Override
  public void listen(LeadershipListener listener) {
    loops.leadership().listen(listener);
  }

  /** Applies the entries that are committed here, and then closes everything. Idempotent. */
  @Override
  public void close() {
    faults.closing();
    closeServer();
  }

  /**
   * Stops the node as a crash would, as far as that is possible within a process. Nothing more is
   * applied, no peer is notified, and connections break. The peers notice immediately. This call
   * returns once the files are released, after about a second. Pending commands fail with an
   * unknown outcome.
   */
  public void kill() {
    stateMachine.freeze();
    faults.closing();
    submissions.abandonAll();
    closeServer();
  }

  private void closeServer() {
    reconnector.close();
    BoundedClose.close(
        loops.closing(),
        server,
        () -> division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED,
        CLOSE_MAX);
    submissions.abandonAll();
    client.end(closed());
    reads.end(closed());
    loops.close();
  }
}
