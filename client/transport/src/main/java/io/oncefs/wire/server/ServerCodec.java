package io.oncefs.wire.server;

import io.oncefs.wire.codec.MalformedMessage;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the calls of one gRPC service and encodes its replies.
 *
 * @param <C> what comes
 * @param <A> what is sent back
 * @param <R> what that says
 */
interface ServerCodec<C, A, R> {
  C parse(byte[] bytes) throws MalformedMessage;

  /** What was sent together with a call, after it. */
  List<C> others(C call);

  long idOf(C call);

  /** Bytes that the answer will have, as far as the call says. */
  long asksFor(C call);

  /** What hands the request to the service. */
  Runnable taken(C call, Consumer<R> answer) throws MalformedMessage;

  R malformed(MalformedMessage malformed);

  /** The service failed on it. */
  R failed();

  /** What those hear who come while the stream is being finished; null to leave them waiting. */
  @Nullable R finishing();

  A write(long id, R reply);

  /** One message that says what all of these say. */
  A together(A first, List<A> others);

  /** What drops the call when it is sent: see {@code ResponseMarshaller}. */
  A nothing();
}
