package io.oncefs.master.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Pins the bytecode of the Ratis 3.3.1 classes that each workaround depends on. When an upgrade
 * fails a row, compare the named methods of both versions with the workaround's class comment. Then
 * remove or adapt the workaround, or record the new checksum if the behaviour is unchanged.
 */
class RatisBytecodeTest {
  private static final Path PACKAGE = Path.of("src/main/java/io/oncefs/master/ratis/workaround");

  /** The classes of the package that guard against nothing themselves. */
  private static final Set<String> SUPPORT =
      Set.of(
          "FairGate",
          "FollowerPace",
          "GuardedGrpcFactory",
          "Proxies",
          "RaftPeerGate",
          "RaftTls",
          "ReceivedVotes",
          "VoteCountingTransport",
          "package-info");

  /**
   * One Ratis class that a workaround depends on.
   *
   * @param ratisClass its name below {@code org.apache.ratis}
   * @param methods where the behaviour is, separated by spaces
   * @param checksum the CRC-32 of the whole class file
   */
  record Pin(String workaround, String ratisClass, String methods, String checksum) {}

  static List<Pin> pins() {
    return List.of(
        new Pin(
            "AddressedServer",
            "server.impl.RaftServerProxy",
            "requestVote appendEntriesAsync groupManagementAsync",
            "fb1532ea"),
        new Pin("AddressedServer", "server.impl.ServerImplUtils", "assertGroup", "36c90ff4"),
        new Pin(
            "AppendEntriesGuard",
            "server.impl.ServerState",
            "updateConfiguration truncate",
            "14f09bcd"),
        new Pin(
            "AppendEntriesGuard",
            "server.impl.ServerImplUtils",
            "effectiveCommitIndex",
            "36c90ff4"),
        new Pin("BoundedClose", "grpc.server.GrpcServicesImpl", "closeImpl", "fc22ef9c"),
        new Pin("BoundedClose", "server.impl.RaftServerProxy", "close", "fb1532ea"),
        new Pin("CheckQuorum", "server.impl.LeaderStateImpl$EventProcessor", "run", "1b483b3d"),
        new Pin("CheckQuorum", "server.impl.LeaderStateImpl", "checkLeadership", "579a4828"),
        new Pin("DurableVote", "util.AtomicFileOutputStream", "close", "2bd3debb"),
        new Pin(
            "DurableVote",
            "server.storage.RaftStorageMetadataFileImpl",
            "persist atomicWrite",
            "5104057a"),
        new Pin(
            "DurableVote", "server.impl.ServerState", "initElection persistMetadata", "14f09bcd"),
        new Pin("DurableVote", "server.impl.LeaderElection", "runImpl", "a0faf6bc"),
        new Pin("ElectionGuard", "server.impl.LeaderElection", "runImpl askForVotes", "a0faf6bc"),
        new Pin("ElectionGuard", "server.impl.RaftServerImpl", "changeToLeader", "e1358581"),
        new Pin(
            "FollowerIndices",
            "server.impl.LeaderStateImpl",
            "getFollowerMatchIndices getFollowerNextIndices",
            "579a4828"),
        new Pin("FollowerIndices", "server.impl.RoleInfo", "buildRoleInfoProto", "3bd8631c"),
        new Pin("GuardedLogAppender", "server.leader.LogAppenderDaemon", "run", "56b5301b"),
        new Pin(
            "GuardedLogAppender",
            "server.impl.LeaderStateImpl",
            "restart addSenders isBootStrappingPeer",
            "579a4828"),
        new Pin(
            "GuardedLogAppender", "grpc.server.GrpcLogAppender", "run installSnapshot", "8346cd7b"),
        new Pin("GuardedLogAppender", "grpc.util.StreamObserverWithTimeout", "acquire", "08732e77"),
        new Pin(
            "InstallSnapshotGuard",
            "server.impl.SnapshotInstallationHandler",
            "installSnapshotImpl checkAndInstallSnapshot",
            "1493c41d"),
        new Pin(
            "InstallSnapshotGuard",
            "server.impl.ServerState",
            "reloadStateMachine getLastEntry",
            "14f09bcd"),
        new Pin(
            "InstallSnapshotGuard",
            "server.raftlog.segmented.SegmentedRaftLog",
            "onSnapshotInstalled",
            "b837fde4"),
        new Pin(
            "InstallSnapshotGuard",
            "server.storage.SnapshotManager",
            "appendSnapshot finalizeSnapshot",
            "e0479416"),
        new Pin(
            "PeerReconnector", "grpc.server.GrpcServerProtocolClient", "buildChannel", "f04bb424"),
        new Pin(
            "RaftListener",
            "grpc.server.GrpcServicesImpl$Builder",
            "newNettyServerBuilder",
            "075bc17c"),
        new Pin(
            "RaftRpcSerializer",
            "server.impl.RaftServerImpl",
            "appendEntriesAsync requestVote",
            "e1358581"),
        new Pin(
            "RaftRpcSerializer",
            "server.impl.ServerImplUtils$NavigableIndices",
            "append alreadyExists",
            "7b8fe187"),
        new Pin(
            "RaftRpcSerializer",
            "server.raftlog.segmented.SegmentedRaftLog",
            "appendImpl",
            "b837fde4"),
        new Pin(
            "RaftRpcSerializer",
            "server.raftlog.segmented.SegmentedRaftLogWorker",
            "syncWithSnapshot",
            "634ad0f6"),
        new Pin(
            "RatisExitGuard",
            "util.ExitUtils$States",
            "setTerminateOnUncaughtException disableSystemExit",
            "58943136"),
        new Pin("RatisExitGuard", "grpc.server.GrpcServicesImpl", "startImpl", "fc22ef9c"),
        new Pin("RoleReader", "server.impl.RoleInfo", "buildRoleInfoProto", "3bd8631c"),
        new Pin("RoleReader", "server.impl.LeaderStateImpl", "getCurrentTerm", "579a4828"),
        new Pin("StuckDiskMonitor", "server.impl.LeaderStateImpl", "updateCommit", "579a4828"),
        new Pin("StuckDiskMonitor", "server.raftlog.RaftLogBase", "updateCommitIndex", "c7c66038"),
        new Pin("StuckTransfers", "server.impl.TransferLeadership", "start", "31591be2"),
        new Pin(
            "VoteRequestGuard",
            "server.impl.RaftServerImpl",
            "requestVote appendEntriesAsync",
            "e1358581"),
        new Pin(
            "LogRecovery",
            "server.raftlog.segmented.SegmentedRaftLog",
            "openImpl loadLogSegments",
            "b837fde4"),
        new Pin(
            "LogRecovery", "server.raftlog.segmented.SegmentedRaftLogWorker", "start", "634ad0f6"),
        new Pin(
            "VotersFile",
            "server.storage.RaftStorageImpl",
            "readRaftConfiguration writeRaftConfiguration",
            "dc4b3939"),
        new Pin(
            "ReadIndexCheck",
            "server.impl.ReadIndexHeartbeats",
            "addAppendEntriesListener",
            "c4a65e67"),
        new Pin("ReadyReadIndex", "server.impl.LeaderStateImpl", "getReadIndex", "579a4828"),
        new Pin("LateSnapshotParts", "grpc.server.GrpcLogAppender", "installSnapshot", "8346cd7b"),
        new Pin(
            "LateSnapshotParts",
            "grpc.server.GrpcServerProtocolClient",
            "installSnapshot",
            "f04bb424"),
        new Pin("SnapshotParts", "grpc.server.GrpcLogAppender", "installSnapshot", "8346cd7b"),
        new Pin(
            "SnapshotParts", "grpc.util.StreamObserverWithTimeout", "onNext acquire", "08732e77"));
  }

  @ParameterizedTest
  @MethodSource("pins")
  void theRatisClassIsUnchanged(Pin pin) throws Exception {
    String name = "org.apache.ratis." + pin.ratisClass();
    String advice =
        "re-examine " + pin.workaround() + ": " + name + " has changed; see " + pin.methods();
    ClassLoader loader = getClass().getClassLoader();
    CRC32 checksum = new CRC32();
    try (InputStream bytecode = loader.getResourceAsStream(name.replace('.', '/') + ".class")) {
      assertNotNull(bytecode, advice);
      checksum.update(bytecode.readAllBytes());
    }
    assertEquals(pin.checksum(), HexFormat.of().toHexDigits((int) checksum.getValue()), advice);

    List<String> declared =
        Stream.of(loader.loadClass(name).getDeclaredMethods()).map(Method::getName).toList();
    for (String method : pin.methods().split(" ", -1)) {
      assertTrue(declared.contains(method), name + " has no method " + method);
    }
  }

  @Test
  void everyClassOfThePackageHasARow() throws IOException {
    try (Stream<Path> files = Files.list(PACKAGE)) {
      List<String> unpinned =
          files
              .map(file -> file.getFileName().toString().replace(".java", ""))
              .filter(name -> !SUPPORT.contains(name))
              .filter(name -> pins().stream().noneMatch(pin -> pin.workaround().equals(name)))
              .toList();
      assertEquals(List.of(), unpinned, "add a pin for each, or list it in SUPPORT");
    }
  }
}
