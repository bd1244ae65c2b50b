package io.oncefs.master;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.log.LogStatus.Role;
import io.oncefs.master.ratis.membership.RaftTiming;
import io.oncefs.master.ratis.snapshot.SnapshotPolicy;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.security.SecuritySettings;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.runtime.real.FreePorts;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.Network;
import io.oncefs.wire.client.GrpcMasterCalls;
import io.oncefs.wire.security.Credentials;
import io.oncefs.wire.server.CannotListen;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three real masters on loopback, with Ratis, RocksDB and gRPC. */
@Tag("long")
class MasterServerTest {
  private static final ClusterId CLUSTER = new ClusterId(new Id128(11, 12));
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir Path directory;

  private final Queue<Throwable> faults = new ConcurrentLinkedQueue<>();
  private final RealHost host = new RealHost((what, cause) -> faults.add(cause));
  private final Network network = Network.open(host, Credentials.PLAINTEXT);
  private final GrpcMasterCalls calls = new GrpcMasterCalls(network);
  private final List<MasterConfig> configs = new ArrayList<>();
  private final List<MasterServer> servers = new ArrayList<>();

  @BeforeEach
  void startThree() throws IOException {
    startQuorum(RaftTiming.quick());
  }

  /** Formats and starts three masters. The first has quick timeouts, the others the given ones. */
  private void startQuorum(RaftTiming others) throws IOException {
    configs.clear();
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      addresses.add("127.0.0.1:" + FreePorts.row(2));
    }
    for (String address : addresses) {
      MasterConfig config =
          config(addresses, address, configs.isEmpty() ? RaftTiming.quick() : others);
      MasterStorage.format(
          config.directory(), config.quorum(), config.self(), host.entropy().nextId());
      configs.add(config);
      servers.add(start(config));
    }
    // The vote of a master with an empty log does not count.
    await()
        .atMost(PATIENCE)
        .until(() -> servers.stream().allMatch(each -> each.log().log().appliedIndex() >= 0));
  }

  private MasterServer start(MasterConfig config) throws IOException {
    return MasterServer.start(config, (what, cause) -> faults.add(cause));
  }

  private MasterConfig config(List<String> addresses, String address, RaftTiming timing) {
    return new MasterConfig(
        CLUSTER,
        addresses,
        address,
        "127.0.0.1",
        directory.resolve(address.replace(':', '-')),
        new FileOptions(3, 2, 1 << 20),
        10_000,
        1_000,
        VoteTimeouts.DEFAULT,
        MaintenanceSettings.DEFAULT,
        timing,
        SnapshotPolicy.standard(),
        RocksMemory.small(),
        "test",
        SecuritySettings.PLAINTEXT,
        "");
  }

  /** Stops the masters in parallel, because closing a log takes about a second. */
  private void stopAll() {
    servers.parallelStream().forEach(MasterServer::close);
    servers.clear();
  }

  @AfterEach
  void stop() {
    stopAll();
    calls.close();
    network.close();
    assertEquals(List.of(), List.copyOf(faults));
  }

  @Test
  void aKilledLeaderLosesNothingAndRejoins() throws IOException {
    MasterRequest create =
        new MasterRequest.CreateFile(
            new RequestId(host.entropy().nextId(), 1), "/d/f", FileOptions.DEFAULT, true, true);
    MasterReply first = askLeader(create);
    assertInstanceOf(MasterReply.Status.class, first);
    MasterServer leader = readyLeader();
    int number = servers.indexOf(leader);
    servers.remove(leader);
    leader.kill();

    assertEquals(first, askLeader(create), "the retry gets the first result");
    MasterReply second =
        askLeader(
            new MasterRequest.Rename(
                new RequestId(host.entropy().nextId(), 2), "/d/f", "/d/g", false));
    assertInstanceOf(MasterReply.Status.class, second);

    MasterServer restarted = start(configs.get(number));
    servers.add(restarted);
    await()
        .atMost(PATIENCE)
        .until(() ->
            ask(restarted.config().address(), new MasterRequest.Stat("/d/g"))
                instanceof MasterReply.Status);
    await().atMost(PATIENCE).until(() -> restarted.status().counts().requests() == 2);
  }

  @Test
  void aFollowerConfirmsALeadersClaimUntilAnotherIsElected() {
    MasterRequest.Query query = new MasterRequest.Stat("/");
    MasterServer leader = readyLeader();
    MasterServer follower =
        servers.stream().filter(each -> each != leader).findFirst().orElseThrow();
    MasterReply.Claimed claimed =
        (MasterReply.Claimed)
            await()
                .atMost(PATIENCE)
                .until(
                    () -> ask(leader.config().address(), new MasterRequest.Witnessed(query)),
                    MasterReply.Claimed.class::isInstance);
    assertEquals(askLeader(query), claimed.reply());
    assertTrue(claimed.claim().isConfirmedBy(List.of(identity(follower))));
    assertFalse(claimed.claim().isConfirmedBy(List.of(identity(leader))));
    await()
        .atMost(PATIENCE)
        .until(
            () -> ask(follower.config().address(), new MasterRequest.Witnessed(query)),
            claimed.reply()::equals);

    servers.remove(leader);
    leader.kill();
    var _ = readyLeader();
    assertFalse(claimed.claim().isConfirmedBy(List.of(identity(follower))));
  }

  private MasterServer readyLeader() {
    return await()
        .atMost(PATIENCE)
        .until(
            () -> servers.stream().filter(each -> each.log().leaderReady()).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private MasterReply.Identity identity(MasterServer master) {
    return (MasterReply.Identity) ask(master.config().address(), new MasterRequest.Identify());
  }

  @Test
  void aKilledLeaderIsReplacedLongBeforeAnyTimeout() throws IOException {
    stopAll();
    // A new quorum, because the first master could not be elected if its log were the shortest.
    startQuorum(new RaftTiming(Duration.ofHours(1), Duration.ofHours(2), Duration.ofSeconds(2)));
    MasterServer onlyOneThatTimesOut = servers.get(0);
    create(1, "/before");
    // An entry that is still in flight could split the vote, which only a timeout resolves.
    await()
        .during(Duration.ofMillis(300))
        .atMost(PATIENCE)
        .until(() ->
            onlyOneThatTimesOut.log().leaderReady()
                && servers.stream().map(each -> each.log().log().lastIndex()).distinct().count()
                    == 1);

    servers.remove(onlyOneThatTimesOut);
    onlyOneThatTimesOut.kill();
    create(2, "/after");
  }

  @Test
  void aLeaderTransfersLeadershipBeforeShutdown() {
    MasterServer leader = readyLeader();
    long term = leader.log().term();
    // The leader was just elected, so wait until both followers have replied to it.
    await()
        .atMost(PATIENCE)
        .until(() -> Integer.valueOf(3).equals(leader.log().votersResponsive()));
    leader.handOver();
    assertTrue(
        servers.stream().anyMatch(each -> each != leader && each.log().role() == Role.LEADER),
        () -> servers.stream().map(each -> each.log().toString()).toList().toString());
    assertEquals(term + 1, leader.log().term(), "nobody else stood for election");
  }

  @Test
  void restoresANewQuorumFromOneMasterWithoutReusingIds() throws IOException {
    MasterReply.Status before = create(1, "/kept");
    MasterServer survivor =
        servers.stream().filter(each -> !each.log().leaderReady()).findFirst().orElseThrow();
    await().atMost(PATIENCE).until(() -> survivor.status().counts().requests() == 1);
    MasterConfig config = survivor.config();
    stopAll();

    Path remains = config.directory().resolveSibling("left");
    Files.move(config.directory(), remains);
    long beyond = 1L << 60;
    MetadataRestore restore =
        new MetadataRestore(
            CLUSTER, MasterConfig.logAddress(config.address()), beyond, false, host);
    Path foreign = directory.resolve("foreign");
    MetadataRestore other =
        new MetadataRestore(
            new ClusterId(new Id128(3, 4)),
            MasterConfig.logAddress(config.address()),
            0,
            false,
            host);
    IOException refused = assertThrows(IOException.class, () -> other.restore(remains, foreign));
    assertTrue(String.valueOf(refused.getMessage()).contains(CLUSTER.toString()));
    MetadataRestore.Restored restored = restore.restore(remains, config.directory());
    assertTrue(restored.position().index() > 0);

    MasterServer alone = start(config);
    servers.add(alone);
    assertInstanceOf(MasterReply.Status.class, askLeader(new MasterRequest.Stat("/kept")));
    assertEquals(1, alone.log().voters());
    MasterReply.Status after = create(2, "/new");
    assertTrue(
        after.status().file().value() > before.status().file().value() + beyond, after::toString);
    // The source is unchanged, and can be restored again.
    assertEquals(
        restored.position(), restore.restore(remains, directory.resolve("again")).position());
  }

  /** The masters of the first restore may have allocated ids too. */
  @Test
  void aLaterRestoreOfTheSameBackupUsesHigherIds() {
    long first = MetadataRestore.idFloor(1_800_000_000_000L);
    long second = MetadataRestore.idFloor(1_800_000_060_000L);
    assertTrue(second - first >= 1L << 32, () -> first + " and " + second);
    assertEquals(1L << 32, MetadataRestore.idFloor(0), "with a clock that was never set");
  }

  private MasterReply.Status create(long number, String path) {
    return assertInstanceOf(
        MasterReply.Status.class,
        askLeader(
            new MasterRequest.CreateFile(
                new RequestId(host.entropy().nextId(), number),
                path,
                FileOptions.DEFAULT,
                true,
                true)));
  }

  @Test
  void reportsAPortInUseAndReleasesItsResources() throws IOException {
    MasterServer stopped = servers.remove(0);
    MasterConfig config = stopped.config();
    stopped.close();
    try (ServerSocket held = new ServerSocket(config.port(), 1, InetAddress.getLoopbackAddress())) {
      CannotListen failure = assertThrows(CannotListen.class, () -> start(config));
      assertTrue(failure.getMessage().contains("127.0.0.1:" + held.getLocalPort()));
    }
    servers.add(start(config));
  }

  /** Sends the request to each master in turn, until one gives a definite reply. */
  private MasterReply askLeader(MasterRequest request) {
    AtomicReference<MasterReply> answer = new AtomicReference<>();
    await()
        .atMost(PATIENCE)
        .until(() -> {
          for (MasterServer server : servers) {
            MasterReply reply = ask(server.config().address(), request);
            if (reply != null
                && !(reply instanceof MasterReply.NotLeader)
                && !(reply instanceof MasterReply.Failed failed
                    && failed.code() != MasterReply.Failed.Code.NOT_FOUND)) {
              answer.set(reply);
              return true;
            }
          }
          return false;
        });
    return answer.get();
  }

  /** Returns the reply, or null if the call failed. */
  private MasterReply ask(String address, MasterRequest request) {
    CompletableFuture<MasterReply> reply = new CompletableFuture<>();
    calls.call(
        address,
        request,
        TimeUnit.SECONDS.toNanos(3),
        CallListener.of(reply::complete, (failure, detail) -> reply.complete(null)));
    return reply.join();
  }
}
