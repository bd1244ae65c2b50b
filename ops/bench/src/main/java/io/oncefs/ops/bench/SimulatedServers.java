package io.oncefs.ops.bench;

import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.StoreId;
import io.oncefs.ops.bench.measure.Latencies;
import io.oncefs.ops.bench.prepared.Content;
import io.oncefs.ops.bench.prepared.Population;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkReply.ReplicaSummary;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RangeDigests;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.Network;
import io.oncefs.wire.client.GrpcMasterCalls;
import io.oncefs.wire.security.Credentials;
import io.oncefs.wire.server.BindAddress;
import io.oncefs.wire.server.GrpcServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Simulates many chunkservers for real masters. Each has its own address, sends heartbeats to every
 * master, and lists its replicas. They store nothing and ignore commands.
 *
 * <p>Unlike real servers, they share one connection to each master.
 */
public final class SimulatedServers implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long CAPACITY_BYTES = 1L << 40;

  private final RealHost host = new RealHost(new HaltOnFault());
  private final Clock clock = host.clock();
  private final Network network = Network.open(host, Credentials.PLAINTEXT);
  private final GrpcMasterCalls calls = new GrpcMasterCalls(network);
  private final EventLoop loop = host.newLoop("bench-crowd");
  private final List<GrpcServer> servers = new ArrayList<>();
  private final Set<StoreId> surveyed = ConcurrentHashMap.newKeySet();
  private final LongAdder missed = new LongAdder();
  private final Latencies latencies = new Latencies();
  private volatile Population population = new Population(1, List.of(HOST + ":1"), 1, 1);
  private volatile Content content = new Content(1);

  private SimulatedServers() {}

  /** Starts this many servers on free loopback ports. */
  public static SimulatedServers of(int count) throws IOException {
    SimulatedServers simulated = new SimulatedServers();
    try {
      for (int i = 0; i < count; i++) {
        BindAddress any = new BindAddress(HOST, 0, "a port for each simulated server");
        simulated.servers.add(GrpcServer.forChunks(simulated.network, any, simulated::answer));
      }
      return simulated;
    } catch (IOException | RuntimeException failed) {
      simulated.close();
      throw failed;
    }
  }

  /** Returns each server's host:port. */
  public List<String> addresses() {
    return servers.stream().map(each -> HOST + ":" + each.port()).toList();
  }

  /** Starts sending heartbeats to these masters. */
  public void start(ClusterId cluster, Population held, List<String> masters) {
    population = held;
    content = new Content(held.chunkBytes());
    int beats = servers.size() * masters.size();
    for (int i = 0; i < beats; i++) {
      HeartbeatSender each =
          new HeartbeatSender(cluster, i / masters.size(), masters.get(i % masters.size()));
      loop.after(PERIOD_NANOS * i / beats, each::send);
    }
  }

  /** Returns the heartbeat latencies since the last {@link #resetCounters}. */
  Latencies latencies() {
    return latencies.snapshot();
  }

  void resetCounters() {
    latencies.reset();
    missed.reset();
  }

  /** Returns the number of heartbeats that failed or timed out. */
  long missed() {
    return missed.sum();
  }

  /** Returns the number of servers whose last page of replicas has been listed. */
  int surveyed() {
    return surveyed.size();
  }

  /** Sends the heartbeats of one server to one master. */
  private final class HeartbeatSender {
    private final MasterRequest.Heartbeat heartbeat;
    private final String master;

    HeartbeatSender(ClusterId cluster, int serverIndex, String master) {
      this.master = master;
      long chunks = population.chunksOn(serverIndex);
      this.heartbeat =
          new MasterRequest.Heartbeat(
              cluster,
              Population.store(serverIndex),
              Population.GENERATION,
              CAPACITY_BYTES,
              CAPACITY_BYTES / 2,
              chunks,
              List.of());
    }

    void send() {
      long sent = clock.nanos();
      loop.after(PERIOD_NANOS, this::send);
      calls.call(
          master,
          heartbeat,
          TIMEOUT_NANOS,
          CallListener.of(
              reply -> {
                if (reply instanceof MasterReply.HeartbeatAnswer) {
                  latencies.add(clock.nanos() - sent);
                } else {
                  missed.increment();
                }
              },
              (failure, detail) -> missed.increment()));
    }
  }

  private void answer(
      CallContext caller, StoreId target, ChunkRequest request, Consumer<ChunkReply> answer) {
    if (request instanceof ChunkRequest.ListReplicas list) {
      answer.accept(list.digests() ? digests(target, list) : page(target, list));
    } else {
      answer.accept(
          new Refused(Refused.Code.UNAVAILABLE, 0, "a simulated server only lists replicas"));
    }
  }

  private ChunkReply page(StoreId store, ChunkRequest.ListReplicas list) {
    int serverIndex = population.serverIndexOf(store);
    List<ReplicaSummary> page = new ArrayList<>();
    long file = population.nextOn(serverIndex, list.chunk().value() - 1);
    while (file < population.files() && page.size() < list.max()) {
      page.add(replicaOf(file));
      file = population.nextOn(serverIndex, file + 1);
    }
    boolean complete = file >= population.files();
    if (complete) {
      surveyed.add(store);
    }
    return new ChunkReply.Replicas(page, complete);
  }

  private ChunkReply digests(StoreId store, ChunkRequest.ListReplicas list) {
    int serverIndex = population.serverIndexOf(store);
    RangeDigests digests = new RangeDigests(list.max());
    long first = RangeDigests.firstIn(RangeDigests.rangeOf(list.chunk().value()));
    long file = population.nextOn(serverIndex, first - 1);
    while (file < population.files() && digests.add(replicaOf(file))) {
      file = population.nextOn(serverIndex, file + 1);
    }
    if (file >= population.files()) {
      surveyed.add(store);
    }
    return digests.page();
  }

  private ReplicaSummary replicaOf(long file) {
    ChunkId chunk = Population.chunk(file);
    return new ReplicaSummary(chunk, ReplicaState.SEALED, content.sealedAt(chunk), true);
  }

  @Override
  public void close() {
    loop.close();
    calls.close();
    servers.forEach(GrpcServer::kill);
    network.close();
  }
}
