package io.oncefs.master.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.CopySlots;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.StoreId;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.model.command.Command;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Runs three masters and fake chunkservers in virtual time. */
public final class MasterCluster {
  public static final ClusterId CLUSTER = new ClusterId(new Id128(1, 1));
  static final FileOptions DEFAULTS = new FileOptions(3, 2, 1 << 20);
  public static final long LEASE_MILLIS = 10_000;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  public static final MaintenanceSettings MAINTENANCE =
      new MaintenanceSettings(20_000, 0, 30_000, 4, CopySlots.BY_COUNT, 60_000, 0.1);

  public final SimScheduler scheduler = new SimScheduler(1);
  public final FakeQuorum quorum = new FakeQuorum(scheduler);
  public final FakeServers servers = new FakeServers(scheduler);
  public final List<FakeQuorum.Member> members = new ArrayList<>();
  public final List<MasterNode> nodes = new ArrayList<>();
  public final List<MetricRegistry> metrics = new ArrayList<>();

  /** The masters that the others cannot ask for their version. */
  final Set<Integer> unreachable = new HashSet<>();

  /** The newest levels of the masters that answer like an earlier release. */
  final Map<Integer, FeatureLevel> levels;

  private long requests;
  private final Map<NodeId, String> addresses =
      Map.of(
          new NodeId("m1"),
          "host1:9640",
          new NodeId("m2"),
          "host2:9640",
          new NodeId("m3"),
          "host3:9640");

  private final MaintenanceSettings maintenance;
  private final VoteTimeouts votes;

  public MasterCluster() {
    this(MAINTENANCE);
  }

  public MasterCluster(MaintenanceSettings maintenance) {
    this(maintenance, VoteTimeouts.DEFAULT);
  }

  MasterCluster(MaintenanceSettings maintenance, VoteTimeouts votes) {
    this(maintenance, votes, List.of(), Map.of());
  }

  /** Starts the masters on the tables that an earlier release has written with these commands. */
  MasterCluster(List<Command> history, Map<Integer, FeatureLevel> oldMasters) {
    this(MAINTENANCE, VoteTimeouts.DEFAULT, history, oldMasters);
  }

  private MasterCluster(
      MaintenanceSettings maintenance,
      VoteTimeouts votes,
      List<Command> history,
      Map<Integer, FeatureLevel> oldMasters) {
    this.votes = votes;
    this.maintenance = maintenance;
    this.levels = new HashMap<>(oldMasters);
    for (int i = 1; i <= 3; i++) {
      members.add(quorum.join("m" + i));
    }
    history.forEach(quorum::applyEarlier);
    for (FakeQuorum.Member member : members) {
      metrics.add(new MetricRegistry());
      nodes.add(node(member, metrics.get(metrics.size() - 1)));
    }
    nodes.forEach(MasterNode::start);
    lead(1);
  }

  private MasterNode node(FakeQuorum.Member member, MetricRegistry registry) {
    return new MasterNode(
        new NodeSettings(
            member.id(),
            CLUSTER,
            addresses::get,
            "0.1",
            DEFAULTS,
            LEASE_MILLIS,
            1_000,
            votes,
            maintenance,
            NodeSettings.QUEUED_CHANGES_MAX,
            "rack of " + member.id()),
        host(),
        servers,
        this::callMaster,
        member,
        member.tables(),
        new MasterMetrics(registry));
  }

  private void callMaster(
      String address,
      MasterRequest request,
      long timeoutNanos,
      CallListener<MasterReply> listener) {
    int number = address.charAt("host".length()) - '0';
    if (unreachable.contains(number)) {
      listener.onFailure(CallFailure.UNREACHABLE, "connection refused");
    } else {
      nodes
          .get(number - 1)
          .handle(
              CallContext.UNAUTHENTICATED,
              request,
              reply -> listener.onReply(asVersion(levels.get(number), reply)));
    }
  }

  /** Returns what a master with this newest level would have answered. */
  private static MasterReply asVersion(FeatureLevel level, MasterReply reply) {
    if (level != null && reply instanceof MasterReply.Identity it) {
      return new MasterReply.Identity(
          it.cluster(),
          it.nodeId(),
          it.leader(),
          it.room(),
          it.version(),
          it.term(),
          it.orphanedAt(),
          level.number(),
          "");
    }
    return reply;
  }

  public SimHost host() {
    return new SimHost(scheduler, new FailOnFault());
  }

  /** Restarts master 1, 2 or 3. If it was the leader, it leads again immediately. */
  public void restart(int number) {
    FakeQuorum.Member member = members.get(number - 1);
    nodes.get(number - 1).close();
    member.clearListeners();
    metrics.set(number - 1, new MetricRegistry());
    nodes.set(number - 1, node(member, metrics.get(number - 1)));
    nodes.get(number - 1).start();
    advance(10);
  }

  public static StoreId store(int number) {
    return new StoreId(new Id128(9, number));
  }

  /** Makes master 1, 2 or 3 the leader. */
  public void lead(int number) {
    quorum.elect(members.get(number - 1));
    advance(10);
  }

  public RequestId freshRequest() {
    return new RequestId(new Id128(5, 5), ++requests);
  }

  public void advance(long millis) {
    long end = scheduler.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    boolean[] elapsed = new boolean[1];
    scheduler.after(end - scheduler.nowNanos(), () -> elapsed[0] = true);
    runUntil(() -> elapsed[0]);
  }

  public void runUntil(BooleanSupplier condition) {
    for (int i = 0; i < 5_000_000 && !condition.getAsBoolean(); i++) {
      if (!scheduler.step()) {
        break;
      }
    }
    assertEquals(true, condition.getAsBoolean(), "the condition never became true");
  }

  /** Holds a reply that may not have arrived yet. */
  public static final class Pending {
    private MasterReply reply;

    public boolean isDone() {
      return reply != null;
    }

    public MasterReply get() {
      assertNotNull(reply, "not answered yet");
      return reply;
    }
  }

  public Pending send(int node, MasterRequest request) {
    Pending pending = new Pending();
    nodes
        .get(node - 1)
        .handle(CallContext.UNAUTHENTICATED, request, reply -> pending.reply = reply);
    return pending;
  }

  public MasterReply ask(int node, MasterRequest request) {
    Pending pending = send(node, request);
    runUntil(pending::isDone);
    return pending.get();
  }

  public <R extends MasterReply> R ask(int node, MasterRequest request, Class<R> type) {
    return assertInstanceOf(type, ask(node, request));
  }

  /** Starts a chunkserver: it registers and sends heartbeats to all masters from now on. */
  public void startServer(int number, long generation) {
    StoreId store = store(number);
    servers.run(store, new Generation(generation));
    ask(leader(), registration(number, generation), MasterReply.Registered.class);
    sendHeartbeats(number, generation);
    advance(5);
  }

  public static MasterRequest.RegisterServer registration(int number, long generation) {
    return registration(number, generation, "");
  }

  static MasterRequest.RegisterServer registration(int number, long generation, String rack) {
    return new MasterRequest.RegisterServer(
        CLUSTER,
        store(number),
        new Generation(generation),
        0,
        "server" + number + ":9650",
        "",
        rack,
        null,
        FeatureLevel.LATEST.number());
  }

  private void sendHeartbeats(int number, long generation) {
    StoreId store = store(number);
    Generation current = new Generation(generation);
    if (servers.isRunning(store) && current.equals(servers.generation(store))) {
      for (int node = 1; node <= 3; node++) {
        send(node, heartbeat(number, generation, List.of()));
      }
    }
    scheduler.after(TimeUnit.SECONDS.toNanos(1), () -> sendHeartbeats(number, generation));
  }

  public static MasterRequest.Heartbeat heartbeat(
      int number, long generation, List<ChunkId> sealed) {
    return new MasterRequest.Heartbeat(
        CLUSTER,
        store(number),
        new Generation(generation),
        1L << 40,
        1L << 39,
        0,
        sealed,
        FeatureLevel.LATEST.number());
  }

  /** Returns the heartbeat of a server whose disk is full. */
  static MasterRequest.Heartbeat fullDiskHeartbeat(StoreId store, long generation) {
    return new MasterRequest.Heartbeat(
        CLUSTER,
        store,
        new Generation(generation),
        1L << 40,
        1 << 20,
        0,
        List.of(),
        FeatureLevel.LATEST.number());
  }

  public int leader() {
    for (int node = 1; node <= 3; node++) {
      if (members.get(node - 1).isReadyLeader()) {
        return node;
      }
    }
    throw new AssertionError("nobody leads");
  }

  public FileId create(String path) {
    return ask(
            leader(),
            new MasterRequest.CreateFile(freshRequest(), path, FileOptions.DEFAULT, true, true),
            MasterReply.Status.class)
        .status()
        .file();
  }

  public ChunkInfo openTail(FileId file, ChunkId predecessor) {
    return ask(
            leader(),
            new MasterRequest.OpenTail(file, predecessor, null, ""),
            MasterReply.Chunk.class)
        .chunk();
  }

  /** Creates a file with an open tail whose replicas are prepared up to this LSN. */
  public ChunkInfo tailAt(String path, long lsn) {
    return tailAt(create(path), lsn);
  }

  /** Opens such a tail for an existing file. */
  public ChunkInfo tailAt(FileId file, long lsn) {
    ChunkInfo tail = openTail(file, null);
    servers.setPrepared(tail.description().chunk(), lsn);
    return tail;
  }

  /** Requests a seal, and retries while it is in progress, as a client does. */
  public Pending seal(ChunkInfo chunk, SealReason reason, boolean wantTail) {
    Pending pending = new Pending();
    seal(
        pending,
        leader(),
        new MasterRequest.SealChunk(chunk.description().chunk(), reason, null, wantTail));
    return pending;
  }

  private void seal(Pending pending, int node, MasterRequest.SealChunk request) {
    nodes
        .get(node - 1)
        .handle(
            CallContext.UNAUTHENTICATED,
            request,
            reply -> {
              if (reply instanceof Failed failed && failed.code() == Code.UNAVAILABLE) {
                scheduler.after(RETRY_NANOS, () -> seal(pending, node, request));
              } else {
                pending.reply = reply;
              }
            });
  }

  public ChunkInfo describe(ChunkInfo chunk) {
    return ask(
            leader(),
            new MasterRequest.DescribeChunk(chunk.description().chunk()),
            MasterReply.Chunk.class)
        .chunk();
  }
}
