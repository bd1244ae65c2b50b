package io.oncefs.master.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.AdminAsynchronousProtocol;
import org.apache.ratis.protocol.AdminProtocol;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientProtocol;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * The server as its port shows it: it takes only what is meant for it.
 *
 * <p>Ratis looks at the group and at the sender of a request, but not at whom it is for. A master
 * that replaces another one has its address, so votes and entries for the former would be answered
 * by one that knows nothing of what the former had promised: a majority could be counted that never
 * was one.
 *
 * <p>Clients and administrators of Ratis are turned away: whoever reaches the port could remove the
 * group. The master asks its own server without a connection, see {@link LocalClient}.
 */
final class AddressedServer {
  private static final Set<Class<?>> FOR_CLIENTS =
      Set.of(
          RaftClientProtocol.class,
          RaftClientAsynchronousProtocol.class,
          AdminProtocol.class,
          AdminAsynchronousProtocol.class);

  private AddressedServer() {}

  /**
   * Passes on what is addressed to the server; entries and elections by way of the intake.
   *
   * @param snapshotBegun hears when the first part of a snapshot was taken
   * @param readIndex answers a request for a read index in its own way
   */
  static RaftServer of(
      RaftServer server,
      Intake intake,
      SnapshotBegun snapshotBegun,
      Function<ReadIndexRequestProto, CompletableFuture<ReadIndexReplyProto>> readIndex) {
    return (RaftServer)
        Proxy.newProxyInstance(
            RaftServer.class.getClassLoader(),
            new Class<?>[] {RaftServer.class},
            (proxy, method, arguments) -> {
              if (FOR_CLIENTS.contains(method.getDeclaringClass())) {
                return CompletableFuture.failedFuture(
                    new IOException("this port is for masters only: no " + method.getName()));
              }
              Object first = arguments == null || arguments.length == 0 ? null : arguments[0];
              requireOurs(server.getId(), first);
              if (first instanceof ReadIndexRequestProto asked) {
                return readIndex.apply(asked);
              }
              if (first instanceof AppendEntriesRequestProto append
                  && append.getEntriesCount() > 0) {
                return intake.take(() -> server.appendEntriesAsync(append));
              }
              if (first instanceof RequestVoteRequestProto vote) {
                return intake.betweenEntries(() -> server.requestVote(vote));
              }
              if (first instanceof StartLeaderElectionRequestProto election) {
                return intake.betweenEntries(() -> server.startLeaderElection(election));
              }
              Object reply = passOn(server, method, arguments);
              if (first instanceof InstallSnapshotRequestProto install
                  && hasBegun(install, reply)) {
                snapshotBegun.as(install.getSnapshotChunk().getRequestId());
              }
              return reply;
            });
  }

  /** Hears of an install by its id. */
  interface SnapshotBegun {
    void as(String requestId) throws IOException;
  }

  private static boolean hasBegun(InstallSnapshotRequestProto install, @Nullable Object reply) {
    return install.hasSnapshotChunk()
        && install.getSnapshotChunk().getRequestIndex() == 0
        && reply instanceof InstallSnapshotReplyProto answer
        && answer.getResult() == InstallSnapshotResult.SUCCESS;
  }

  private static void requireOurs(RaftPeerId self, @Nullable Object request) throws IOException {
    RaftRpcRequestProto header = header(request);
    if (header != null && !header.getReplyId().equals(self.toByteString())) {
      throw new IOException("this is " + self + ", not " + RaftPeerId.valueOf(header.getReplyId()));
    }
  }

  private static @Nullable RaftRpcRequestProto header(@Nullable Object request) {
    if (request instanceof AppendEntriesRequestProto append) {
      return append.getServerRequest();
    }
    if (request instanceof RequestVoteRequestProto vote) {
      return vote.getServerRequest();
    }
    if (request instanceof InstallSnapshotRequestProto snapshot) {
      return snapshot.getServerRequest();
    }
    if (request instanceof StartLeaderElectionRequestProto election) {
      return election.getServerRequest();
    }
    return request instanceof ReadIndexRequestProto read ? read.getServerRequest() : null;
  }

  private static @Nullable Object passOn(
      RaftServer server, Method method, Object @Nullable [] arguments) throws Throwable {
    try {
      return method.invoke(server, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
