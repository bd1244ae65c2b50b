package io.oncefs.wire.client;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.oncefs.protocol.CallContext;
import io.oncefs.wire.codec.MalformedMessage;
import java.util.List;

/**
 * Encodes the calls of one gRPC service and decodes its replies.
 *
 * @param <M> what is sent
 * @param <A> what comes back
 * @param <R> what that says
 */
interface ClientCodec<M, A, R> {
  MethodDescriptor<M, byte[]> method();

  /** Calls without an answer on one stream. */
  int callsMax();

  /** One message that says what all of these say. */
  M together(M first, List<M> others);

  A parse(byte[] bytes) throws MalformedMessage;

  /** What was sent together with an answer, after it. */
  List<A> others(A answer);

  /** Of the call that this answers. */
  long idOf(A answer);

  R reply(A answer) throws MalformedMessage;

  /** Tells a call that there is no room for it. */
  void overloaded(PendingCall<M, R> call, String address);

  /** What became of the calls of a stream that ended. */
  GrpcFailures.Ending ended(String address, Status status, boolean connected);

  /** The role that the server must have. */
  CallContext.Role serverRole();
}
