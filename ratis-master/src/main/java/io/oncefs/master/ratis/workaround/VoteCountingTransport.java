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
record VoteCountingTransport(
    GrpcServices delegate, ReceivedVotes receivedVotes, PeerReconnector reconnector)
    implements InvocationHandler {
  static GrpcServices wrap(
      GrpcServices delegate, ReceivedVotes receivedVotes, PeerReconnector reconnector) {
    return (GrpcServices)
        Proxy.newProxyInstance(
            GrpcServices.class.getClassLoader(),
            new Class<?>[] {GrpcServices.class},
            new VoteCountingTransport(delegate, receivedVotes, reconnector));
  }

  /** Returns the wrapped transport, for log appenders that cast it to its class. */
  static GrpcServices unwrap(RaftServerRpc proxy) {
    return ((VoteCountingTransport) Proxy.getInvocationHandler(proxy)).delegate();
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    return Proxies.first(arguments) instanceof RequestVoteRequestProto request
        ? requestVote(request)
        : Proxies.delegate(delegate, method, arguments);
  }

  private RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RaftPeerId peer = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
    long sentNanos = reconnector.nanos();
    RequestVoteReplyProto reply;
    try {
      reply = delegate.requestVote(request);
    } catch (StatusRuntimeException failed) {
      reconnector.voteFailed(peer, sentNanos);
      throw failed;
    }
    reconnector.voteAnswered(peer);
    receivedVotes.count(request, reply);
    return reply;
  }
}
