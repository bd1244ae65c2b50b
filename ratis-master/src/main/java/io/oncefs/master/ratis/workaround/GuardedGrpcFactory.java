package io.oncefs.master.ratis.workaround;

import io.oncefs.master.ratis.read.CheckedReads;
import io.oncefs.runtime.ConnectionLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.jspecify.annotations.Nullable;

/**
 * Installs the guards in Ratis' gRPC transport. It is wiring, not a workaround itself.
 *
 * <p>Followers get a read index only through {@link CheckedReads}. A leader sends through a {@link
 * GuardedLogAppender}, and a follower receives through its {@link RaftRpcSerializer}.
 */
public final class GuardedGrpcFactory extends GrpcFactory {
  private static final String PARTS = "oncefs.parts";

  /**
   * The pause of a spare follower's sender. An entry may wait for two of them when another follower
   * fails.
   */
  private static final Duration SPARE_PAUSE = Duration.ofMillis(10);

  private final Semaphore pausePermit = new Semaphore(1);
  private final Parts parts;

  /**
   * Holds the dependencies of the transport.
   *
   * @param serializer available by the time the server starts
   * @param beforeLeading runs before a leader sends anything to a follower
   * @param connections limits the connections to the Raft port
   * @param connectionEnded runs on a network thread whenever such a connection closes
   */
  public record Parts(
      CheckedReads reads,
      Supplier<RaftRpcSerializer> serializer,
      ReceivedVotes receivedVotes,
      Runnable beforeLeading,
      GuardedLogAppender.Node node,
      PeerReconnector reconnector,
      ConnectionLimit connections,
      Runnable connectionEnded) {}

  /** Lets Ratis find the factory, by the name of this class. */
  public static final class Type implements RpcType {
    @Override
    public String name() {
      return Type.class.getName();
    }

    @Override
    public GuardedGrpcFactory newFactory(Parameters parameters) {
      return new GuardedGrpcFactory(parameters);
    }
  }

  private GuardedGrpcFactory(Parameters parameters) {
    super(parameters);
    this.parts = parameters.getNonNull(PARTS, Parts.class);
  }

  /** Returns the parameters of a Ratis server, which uses plaintext if {@code tls} is null. */
  public static Parameters parameters(Parts parts, @Nullable RaftTls tls) {
    ServerTransportFilter filter =
        new ServerTransportFilter() {
          @Override
          public void transportTerminated(Attributes ended) {
            parts.connectionEnded().run();
          }
        };
    Parameters parameters = new Parameters();
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (server, types) ->
            RaftListener.configure(server, parts.connections(), tls).addTransportFilter(filter));
    if (tls != null && tls.connectsWithTls()) {
      GrpcConfigKeys.TLS.setConf(
          parameters, new GrpcTlsConfig(tls.keyManager(), tls.trustManager(), true));
    }
    parameters.put(PARTS, parts, Parts.class);
    return parameters;
  }

  @Override
  public GrpcServices newRaftServerRpc(RaftServer server) {
    CheckedReads reads = parts.reads();
    GrpcServices plain =
        super.newRaftServerRpc(
            AddressedServer.of(
                server,
                parts.serializer(),
                request ->
                    reads
                        .confirmLeadership()
                        .thenCompose(
                            confirmed -> reads.readyIndex(() -> readIndex(server, request)))));
    return VoteCountingTransport.wrap(plain, parts.receivedVotes(), parts.reconnector());
  }

  @Override
  public LogAppender newLogAppender(
      RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
    parts.beforeLeading().run();
    return new GuardedLogAppender(
        server, leader, follower, new FollowerPace(pausePermit, SPARE_PAUSE), parts.node());
  }

  private static CompletableFuture<ReadIndexReplyProto> readIndex(
      RaftServer server, ReadIndexRequestProto request) {
    try {
      return server.readIndexAsync(request);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
