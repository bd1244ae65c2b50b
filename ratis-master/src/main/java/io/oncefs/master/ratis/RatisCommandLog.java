package io.oncefs.master.ratis;

import io.oncefs.common.Id128;
import io.oncefs.master.log.CommandApplier;
import io.oncefs.master.log.CommandLog;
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
import io.oncefs.master.ratis.read.CheckedReads;
import io.oncefs.master.ratis.read.LogReads;
import io.oncefs.master.ratis.read.RatisLeaderState;
import io.oncefs.master.ratis.read.ReadIndexCheck;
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
 * One node of the replicated log.
 *
 * <p>It applies to the tables it is given and replaces their content when a leader sends a
 * snapshot, but does not own them: close them after the log. A fault (an entry that cannot be
 * applied, a log that cannot be written, a long pause) is reported to the host once and ends the
 * node.
 */
public final class RatisCommandLog implements CommandLog, LogAdmin {
  private static final Logger LOG = LoggerFactory.getLogger(RatisCommandLog.class);

  /** Of commands that share an entry: snapshots and purges count entries, so none may be huge. */
  private static final int TOGETHER_BYTES_MAX = 16 << 10;

  /** Of what is left of Ratis once the log itself is closed. */
  private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

  private final RatisConfig config;
  private final TableStore tables;
  private final SnapshotFiles snapshots;
  private final LogLoops loops;
  private final LogDiskSpace room;
  private final RaftFaults faults;
  private final SubmissionQueue submissions;
  private final EntrySender entries;
  private final LogReads reads;
  private final FastFailover succession;
  private final MasterStateMachine stateMachine;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final LocalClient client;
  private final CheckQuorum contact;
  private final CallCompleter answers;
  private final DurableVote vote;
  private final ElectionGuard election;
  private final RaftRpcSerializer intake;
  private final VoterChanges changes;
  private final PeerReconnector reconnector;

  private RatisCommandLog(
      RatisConfig config,
      MasterStorage storage,
      TableStore tables,
      CommandApplier applier,
      SnapshotFiles snapshots,
      LogLoops loops,
      PeerCalls others,
      ConnectionLimit connections,
      Host host)
      throws IOException {
    this.config = config;
    this.tables = tables;
    this.snapshots = snapshots;
    this.loops = loops;
    this.room = LogDiskSpace.in(storage.raft(), config.sizes());
    this.faults = new RaftFaults(host.faults(), room);
    this.submissions =
        new SubmissionQueue(
            TOGETHER_BYTES_MAX, config.sizes().pendingCommands(), config.sizes().pendingBytes());
    CheckedReads provenReads =
        new CheckedReads(
            new ReadIndexCheck(others, host.clock(), loops.answers(), config.timing().request()));
    ReceivedVotes ballots = new ReceivedVotes();
    this.reconnector = new PeerReconnector(host, config.timing(), this::reconnect);
    this.succession =
        new FastFailover(others, host.clock(), loops.calls(), config.timing().electionMax());
    this.stateMachine =
        new MasterStateMachine(
            tables,
            applier,
            snapshots,
            VotersFile.in(storage.raftGroup()),
            submissions,
            loops.leadership(),
            provenReads.proof(),
            faults);
    RaftGroupId group = RaftGroupId.valueOf(uuid(storage.identity().group()));
    List<RaftPeer> voters =
        storage.firstVoters(config.quorum()).stream().map(Member::peer).toList();
    this.server =
        RaftServer.newBuilder()
            .setServerId(config.self().peer().getId())
            .setGroup(RaftGroup.valueOf(group, voters))
            .setStateMachine(stateMachine)
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setProperties(RatisProperties.of(config, storage.raft()))
            .setParameters(
                GuardedGrpcFactory.parameters(
                    transportParts(provenReads, ballots, connections, host.clock()), config.tls()))
            .build();
    this.division = server.getDivision(group);
    this.vote =
        new DurableVote(division, VoteFile.in(storage.raftGroup()), loops.answers(), faults);
    this.intake =
        new RaftRpcSerializer(division, vote, snapshots, faults, config.timing().request());
    this.election = new ElectionGuard(division, ballots, vote, faults);
    this.answers = new CallCompleter(config.self().id(), division, loops.answers());
    this.contact = new CheckQuorum(division, config.timing().electionMax());
    ClientId ourselves = ClientId.valueOf(uuid(host.entropy().nextId()));
    this.client =
        new LocalClient(ourselves, division, config.timing().request().toMillis(), loops.calls());
    this.entries =
        new EntrySender(
            config.self().id(),
            submissions,
            client::nextCallId,
            client::write,
            loops.answers(),
            host.clock(),
            faults::fatal);
    this.reads = new LogReads(new RatisLeaderState(division, tables), client, provenReads, answers);
    this.changes = new VoterChanges(division, client, answers);
  }

  /** The serializer and the election guard need the server that is built with these. */
  private GuardedGrpcFactory.Parts transportParts(
      CheckedReads provenReads, ReceivedVotes ballots, ConnectionLimit connections, Clock clock) {
    SnapshotVerifier sound =
        new SnapshotVerifier(tables::verify, loops.checks(), clock, faults::fatal);
    return new GuardedGrpcFactory.Parts(
        provenReads,
        () -> intake,
        ballots,
        () -> election.requireWon(),
        new GuardedLogAppender.Node(this::resign, sound::areSound),
        reconnector,
        connections,
        succession::suspect);
  }

  private void reconnect(RaftPeerId peer) {
    server.getServerRpc().handleException(peer, new IOException(peer + " does not answer"), true);
  }

  /**
   * Starts the node on a directory that was opened and checked.
   *
   * @param tables the tables below that directory; they may lack a suffix of what was applied, or
   *     everything
   * @param others asks the other masters how they stand
   * @param connections limits the connections to its port
   * @throws io.oncefs.master.ratis.storage.StorageRefused if log and tables do not fit together
   * @throws LogStartFailed if the port is taken or Ratis cannot read its files
   */
  public static RatisCommandLog start(
      RatisConfig config,
      MasterStorage storage,
      TableStore tables,
      CommandApplier applier,
      PeerCalls others,
      ConnectionLimit connections,
      Host host)
      throws IOException {
    RatisExitGuard.tame();
    RatisExitGuard.requireFree(config.self(), config.bindHost());
    LOG.info("starting the log of {} in {}: {}", storage.identity(), storage.directory(), config);
    SnapshotFiles snapshots = new SnapshotFiles(storage.raftGroup(), storage.identity().cluster());
    new LogRecovery(storage, tables, snapshots).run();
    LogLoops loops = LogLoops.of(host, config.self().id());
    RatisCommandLog log = null;
    try {
      log =
          new RatisCommandLog(
              config, storage, tables, applier, snapshots, loops, others, connections, host);
      log.server.start();
      log.succession.use(new RatisFollower(log.division, log.intake, log.room));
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
    new StuckDiskMonitor(division, loops.answers(), config.timing().stuckDisk(), this::resign)
        .watch();
  }

  private void watchFollowers() {
    DivisionInfo info = division.getInfo();
    reconnector.watch(
        loops.answers(),
        () -> info.isLeader() ? RoleReader.of(info) : RoleInfoProto.getDefaultInstance());
  }

  private void resign(String why) {
    LOG.warn("this master is stepping down as leader: {}", why);
    var unused =
        stepDown()
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    LOG.warn("stepping down as leader failed: {}", failure.getMessage());
                  }
                });
  }

  @Override
  public CompletableFuture<byte[]> submit(byte[] command) {
    int limit = config.sizes().commandBytesMax();
    if (command.length > limit) {
      return CompletableFuture.failedFuture(new CommandTooLarge(command.length, limit));
    }
    if (!faults.isRunning()) {
      return CompletableFuture.failedFuture(closed());
    }
    if (!division.getInfo().isLeader()) {
      return CompletableFuture.failedFuture(answers.notLeader());
    }
    if (contact.isLost()) {
      return CompletableFuture.failedFuture(
          new LogUnavailable("the leader cannot reach a majority of the masters", null));
    }
    if (!room.isThere()) {
      return CompletableFuture.failedFuture(new LogUnavailable(room.problem(), null));
    }
    CompletableFuture<byte[]> answer = submissions.add(command);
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
  public @Nullable LeaderInfo reigning() {
    return faults.isRunning() ? reads.reigning() : null;
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeId target) {
    return answers.done(client.transfer(target));
  }

  @Override
  public CompletableFuture<Void> stepDown() {
    return answers.done(client.transfer(null));
  }

  @Override
  public CompletableFuture<Long> triggerSnapshot() {
    return answers.of(client.snapshot().thenApply(RaftClientReply::getLogIndex));
  }

  @Override
  public CompletableFuture<Void> changeVoters(Set<NodeId> leaving, List<Voter> joining) {
    return changes.join(leaving, joining);
  }

  @Override
  public LogStatus status() {
    SnapshotInfo snapshot = snapshots.getLatestSnapshot();
    return new StatusReader(config, division)
        .read(
            tables.applied().index(),
            snapshot == null ? -1 : snapshot.getIndex(),
            room.isThere(),
            faults.hasFailed());
  }

  @Override
  public PeerStatus standing() {
    return succession.standing(division.getInfo().getCurrentTerm());
  }

  @Override
  public boolean isReadyLeader() {
    DivisionInfo info = division.getInfo();
    return faults.isRunning() && info.isLeader() && info.isLeaderReady();
  }

  @Override
  public boolean hasRoom() {
    return room.isThere();
  }

  RaftServer.Division division() {
    return division;
  }

  /** Whether this node's disk can take what an election stores. */
  public boolean permitsElection() {
    return room.permitsElection();
  }

  @Override
  public void listen(LeadershipListener listener) {
    loops.leadership().listen(listener);
  }

  /** Stops in order: what is committed here is applied, then everything is closed. Idempotent. */
  @Override
  public void close() {
    faults.closing();
    closeServer();
  }

  /**
   * Ends the node as a crash would, as far as one process permits: nothing more is applied or
   * answered, nobody is told, connections break. The others miss it at once; this call returns when
   * its files are free again, after a second or so. What was submitted is of unknown outcome.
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
