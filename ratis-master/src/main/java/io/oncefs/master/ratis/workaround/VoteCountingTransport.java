package io.oncefs.master.ratis.workaround;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/**
 * Wraps Ratis' transport to count each vote before the election sees it, and to report the outcome
 * of each vote request. Supports {@link ElectionGuard} and {@link PeerReconnector}; not a
 * workaround itself.
 */
record VoteCountingTransport(GrpcServices plain, ReceivedVotes ballots, PeerReconnector reconnector)
    implements InvocationHandler {
  static GrpcServices around(
      GrpcServices plain, ReceivedVotes ballots, PeerReconnector reconnector) {
    return (GrpcServices)
        Proxy.newProxyInstance(
            GrpcServices.class.getClassLoader(),
            new Class<?>[] {GrpcServices.class},
            new VoteCountingTransport(plain, ballots, reconnector));
  }

  /** For senders of the log, which know its class. */
  static GrpcServices within(RaftServerRpc counting) {
    return ((VoteCountingTransport) Proxy.getInvocationHandler(counting)).plain();
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    return Proxies.first(arguments) instanceof RequestVoteRequestProto asked
        ? requestVote(asked)
        : Proxies.passOn(plain, method, arguments);
  }

  private RequestVoteReplyProto requestVote(RequestVoteRequestProto asked) throws IOException {
    RaftPeerId peer = RaftPeerId.valueOf(asked.getServerRequest().getReplyId());
    long askedNanos = reconnector.nanos();
    RequestVoteReplyProto reply;
    try {
      reply = plain.requestVote(asked);
    } catch (StatusRuntimeException failed) {
      reconnector.voteFailed(peer, askedNanos);
      throw failed;
    }
    reconnector.voteAnswered(peer);
    ballots.count(asked, reply);
    return reply;
  }
}
