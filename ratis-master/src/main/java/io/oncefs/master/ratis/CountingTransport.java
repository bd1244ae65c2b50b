package io.oncefs.master.ratis;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServerRpc;
import org.jspecify.annotations.Nullable;

/** Ratis' transport, with each vote counted before the election hears of it. */
record CountingTransport(GrpcServices plain, Ballots ballots) implements InvocationHandler {
  static GrpcServices around(GrpcServices plain, Ballots ballots) {
    return (GrpcServices)
        Proxy.newProxyInstance(
            GrpcServices.class.getClassLoader(),
            new Class<?>[] {GrpcServices.class},
            new CountingTransport(plain, ballots));
  }

  /** For senders of the log, which know its class. */
  static GrpcServices within(RaftServerRpc counting) {
    return ((CountingTransport) Proxy.getInvocationHandler(counting)).plain();
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    Object result = Proxies.passOn(plain, method, arguments);
    if (result instanceof RequestVoteReplyProto reply
        && Proxies.first(arguments) instanceof RequestVoteRequestProto asked) {
      ballots.count(asked, reply);
    }
    return result;
  }
}
