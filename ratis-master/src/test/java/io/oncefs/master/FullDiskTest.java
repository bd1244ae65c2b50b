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
import io.oncefs.master.ratis.membership.RaftTiming;
import io.oncefs.master.ratis.snapshot.SnapshotPolicy;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.storage.StorageRefused;
import io.oncefs.master.security.SecuritySettings;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.runtime.real.FreePorts;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.runtime.real.SmallDisk;
import io.oncefs.wire.Network;
import io.oncefs.wire.client.GrpcMasterCalls;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs masters on a small dedicated disk that another program fills completely. */
@Tag("full")
class FullDiskTest {
  private static final int MIB = 1 << 20;
  private static final ClusterId CLUSTER = new ClusterId(new Id128(1, 2));
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir Path temporary;
  private final ConcurrentLinkedQueue<Throwable> faults = new ConcurrentLinkedQueue<>();
  private final RealHost host = new RealHost((what, cause) -> faults.add(cause));
  private final Network network = Network.open(host, Credentials.PLAINTEXT);
  private final GrpcMasterCalls calls = new GrpcMasterCalls(network);
  private long requests;

  @AfterEach
  void close() throws Exception {
    calls.close();
    network.close();
  }

  private MasterConfig config(List<String> quorum, int self, Path directory) {
    return new MasterConfig(
        CLUSTER,
        quorum,
        quorum.get(self),
        "127.0.0.1",
        directory,
        new FileOptions(3, 2, MIB),
        10_000,
        1_000,
        VoteTimeouts.DEFAULT,
        MaintenanceSettings.DEFAULT,
        RaftTiming.quick(),
        SnapshotPolicy.standard(),
        RocksMemory.small(),
        "test",
        SecuritySettings.PLAINTEXT,
        "");
  }

  private MasterConfig formatted(List<String> quorum, int self, Path directory) throws IOException {
    MasterConfig config = config(quorum, self, directory);
    MasterStorage.format(
        config.directory(), config.quorum(), config.self(), host.entropy().nextId());
    return config;
  }

  private MasterServer start(MasterConfig config) throws IOException {
    return MasterServer.start(
        config, (what, cause) -> faults.add(new IllegalStateException(what, cause)));
  }

  @Test
  void refusesChangesAndServesReadsUntilSpaceIsFreed() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(temporary, 400)) {
      String address = "127.0.0.1:" + FreePorts.row(2);
      MasterConfig config = formatted(List.of(address), 0, disk.path().resolve("master"));
      try (MasterServer server = start(config)) {
        createOnLeader(List.of(address), "/before");
        disk.fill();

        MasterReply.Failed refused =
            assertInstanceOf(MasterReply.Failed.class, create(address, "/meanwhile"));
        assertEquals(MasterReply.Failed.Code.UNAVAILABLE, refused.code());
        assertTrue(refused.message().contains("is full"), refused.message());
        assertTrue(server.log().leaderReady(), "there is nobody to hand over to");
        assertFalse(server.log().hasRoom());
        assertInstanceOf(MasterReply.Status.class, ask(address, new MasterRequest.Stat("/before")));

        disk.free();
        assertInstanceOf(MasterReply.Status.class, create(address, "/after"));
        MasterReply.Failed absent =
            assertInstanceOf(
                MasterReply.Failed.class, ask(address, new MasterRequest.Stat("/meanwhile")));
        assertEquals(MasterReply.Failed.Code.NOT_FOUND, absent.code());
      }
      assertEquals(List.of(), List.copyOf(faults));
      disk.fill();
      StorageRefused full = assertThrows(StorageRefused.class, () -> start(config).close());
      assertEquals(StorageRefused.Reason.DISK_FULL, full.reason());
      disk.free();
      start(config).close();
    }
  }

  @Test
  void deletesUnfinishedSnapshotsToMakeRoomForAStart() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(temporary, 400)) {
      Path directory = disk.path().resolve("master");
      MasterConfig config = formatted(List.of("127.0.0.1:" + FreePorts.row(2)), 0, directory);
      start(config).close();
      Path group = directory.resolve("raft").resolve(config.quorum().group().toString());
      for (String each : List.of("tmp/snapshot-1", "sm/unfinished")) {
        Path left = Files.createDirectories(group.resolve(each));
        Files.write(left.resolve("table"), new byte[30 * MIB]);
      }
      disk.fillBut(10 * MIB);
      start(config).close();
      assertEquals(List.of(), List.copyOf(faults));
    }
  }

  @Test
  void aFullLeaderTransfersLeadershipAndRecoversAsAFollower() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(temporary, 400)) {
      List<String> quorum = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        quorum.add("127.0.0.1:" + FreePorts.row(2));
      }
      MasterConfig small = formatted(quorum, 0, disk.path().resolve("master"));
      MasterServer full = start(small);
      try (MasterServer second = start(formatted(quorum, 1, temporary.resolve("second")));
          MasterServer third = start(formatted(quorum, 2, temporary.resolve("third")))) {
        await().atMost(PATIENCE).until(() -> leads(full) || leads(second) || leads(third));
        await()
            .atMost(PATIENCE)
            .until(() -> {
              for (MasterServer each : List.of(second, third)) {
                if (leads(each)) {
                  var _ = each.logAdmin().transferLeadership(full.log().node());
                }
              }
              return leads(full);
            });
        createOnLeader(quorum, "/before");
        disk.fillBut(64 << 20);
        await().atMost(PATIENCE).until(() -> leads(second) || leads(third));
        createOnLeader(quorum, "/meanwhile");
        disk.fill();

        for (int round = 0; faults.isEmpty() && round < 100; round++) {
          createMany(quorum.get(leads(second) ? 1 : 2), round);
        }
        assertTrue(
            faults.isEmpty()
                || String.valueOf(faults.peek().getMessage()).contains("free some space"),
            () -> String.valueOf(faults.peek()));
        full.kill();
        disk.free();
        try (MasterServer rejoined = start(small)) {
          await()
              .atMost(PATIENCE)
              .until(() ->
                  rejoined.log().log().appliedIndex()
                      >= (leads(second) ? second : third).log().log().committedIndex());
        }
      }
    }
  }

  /**
   * On a full disk Ratis leaves an empty vote file, which a master notices within 20 s. How many
   * masters hit that depends on timing, because one that stops frees a little space. So the test
   * erases both followers' votes afterwards.
   */
  @Test
  void mastersThatShareAFullDiskCannotVoteAndAllComeBack() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(temporary, 600)) {
      List<String> quorum = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        quorum.add("127.0.0.1:" + FreePorts.row(2));
      }
      List<MasterConfig> configs = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        configs.add(formatted(quorum, i, disk.path().resolve("m" + i)));
      }
      List<MasterServer> servers = startAll(configs);
      createOnLeader(quorum, "/before");
      await()
          .atMost(PATIENCE)
          .until(() -> servers.stream().allMatch(each -> each.log().log().appliedIndex() >= 0));
      MasterServer leader = servers.stream().filter(each -> leads(each)).findFirst().orElseThrow();
      disk.fill();
      MasterConfig leaderConfig = configs.get(servers.indexOf(leader));
      servers.remove(leader);
      var killed = CompletableFuture.runAsync(leader::kill);
      await()
          .atMost(PATIENCE.multipliedBy(2))
          .pollInterval(Duration.ofMillis(5))
          .until(() -> {
            disk.fill();
            return !faults.isEmpty() || servers.stream().anyMatch(each -> leads(each));
          });
      faults.forEach(each ->
          assertTrue(
              String.valueOf(each.getMessage()).contains("free some space"), each::toString));
      killed.join();
      servers.forEach(MasterServer::kill);
      disk.free();
      for (MasterConfig each : configs) {
        if (!each.equals(leaderConfig)) {
          eraseVote(each.directory());
        }
      }

      List<MasterServer> restarted = startAll(configs);
      createOnLeader(quorum, "/after");
      assertTrue(
          quorum.stream()
              .map(each -> ask(each, new MasterRequest.Stat("/before")))
              .anyMatch(MasterReply.Status.class::isInstance));
      restarted.forEach(MasterServer::close);
    }
  }

  private static void eraseVote(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      List<Path> votes = files.filter(each -> each.endsWith("current/raft-meta")).toList();
      assertEquals(1, votes.size(), votes::toString);
      Files.write(votes.get(0), new byte[0]);
    }
  }

  private List<MasterServer> startAll(List<MasterConfig> configs) throws IOException {
    List<MasterServer> servers = new ArrayList<>();
    for (MasterConfig each : configs) {
      servers.add(start(each));
    }
    return servers;
  }

  private static boolean leads(MasterServer server) {
    return server.log().leaderReady();
  }

  private MasterRequest creation(String path) {
    return new MasterRequest.CreateFile(
        new RequestId(host.entropy().nextId(), ++requests), path, FileOptions.DEFAULT, true, true);
  }

  private MasterReply create(String address, String path) {
    return ask(address, creation(path));
  }

  /** Creates files concurrently, so that they share syncs. */
  private void createMany(String address, int round) {
    List<CompletableFuture<MasterReply>> replies = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      String path = "/many-" + "x".repeat(200) + round + "-" + i;
      replies.add(begin(address, creation(path)));
    }
    replies.forEach(CompletableFuture::join);
  }

  /**
   * Retries the creation on all masters until one succeeds. The leader may change, and a master
   * refuses requests for a moment after its log is ready.
   */
  private void createOnLeader(List<String> quorum, String path) {
    MasterRequest creation = creation(path);
    await()
        .atMost(PATIENCE)
        .until(() ->
            quorum.stream().anyMatch(each -> ask(each, creation) instanceof MasterReply.Status));
  }

  private MasterReply ask(String address, MasterRequest request) {
    return begin(address, request).join();
  }

  private CompletableFuture<MasterReply> begin(String address, MasterRequest request) {
    CompletableFuture<MasterReply> reply = new CompletableFuture<>();
    calls.call(
        address,
        request,
        TimeUnit.SECONDS.toNanos(10),
        CallListener.of(
            reply::complete, (failure, detail) -> reply.complete(new MasterReply.NotLeader(null))));
    return reply;
  }
}
