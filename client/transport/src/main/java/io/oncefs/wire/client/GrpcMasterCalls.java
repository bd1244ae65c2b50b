package io.oncefs.wire.client;

import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.protocol.security.FileHandle;
import io.oncefs.wire.Network;
import io.oncefs.wire.codec.MasterErrorReplies;
import io.oncefs.wire.codec.MasterRequestCodec;
import io.oncefs.wire.proto.MasterAnswer;
import io.oncefs.wire.proto.MasterCall;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Asks masters over gRPC: one stream for each, as a call of its own costs gRPC several times what a
 * message does. Answers are told on a network thread, failures on the network's loop, neither
 * inside {@link #call}. At most {@link Limits#MASTER_CALLS_MAX} calls wait at one address; beyond,
 * a call fails as unreachable and says so: nothing was sent.
 */
public final class GrpcMasterCalls implements MasterCalls, AutoCloseable {
  private static final long TIMEOUT_NANOS_MAX = TimeUnit.DAYS.toNanos(1);

  private final Network network;
  private final CallStreamPool<String, String, MasterCall, MasterAnswer, MasterReply> streams;
  private final BiConsumer<MasterRequest, MasterReply.Granted> grants;
  private final Function<MasterRequest, List<FileHandle>> handles;
  private final AtomicLong lastId = new AtomicLong();

  /** Close it before the network. */
  public GrpcMasterCalls(Network network) {
    this(network, (request, granted) -> {});
  }

  /**
   * The same for a caller that needs what a secure cluster grants it.
   *
   * @param grants gets each reply that has a grant before its listener does; must not block
   */
  public GrpcMasterCalls(Network network, BiConsumer<MasterRequest, MasterReply.Granted> grants) {
    this(network, grants, request -> List.of());
  }

  /**
   * The same for a caller that names files by their ids.
   *
   * @param handles returns the handles to send with a request; must not block
   */
  public GrpcMasterCalls(
      Network network,
      BiConsumer<MasterRequest, MasterReply.Granted> grants,
      Function<MasterRequest, List<FileHandle>> handles) {
    this.grants = grants;
    this.handles = handles;
    this.network = network;
    this.streams = new CallStreamPool<>(network, new MasterClientCodec(), Limits.MESSAGE_BYTES_MAX);
  }

  @Override
  public void call(
      String address,
      MasterRequest request,
      long timeoutNanos,
      CallListener<MasterReply> listener) {
    long id = lastId.incrementAndGet();
    MasterCall message = MasterRequestCodec.write(id, request, handles.apply(request));
    int bytes = message.getSerializedSize();
    if (bytes > Limits.MASTER_REQUEST_BYTES_MAX) {
      MasterReply refused = MasterErrorReplies.tooLarge(bytes);
      network.loop().execute(() -> listener.onReply(refused));
      return;
    }
    long deadline = network.host().clock().nanos() + Math.min(timeoutNanos, TIMEOUT_NANOS_MAX);
    CallListener<MasterReply> told =
        network.credentials().connectsWithTls() ? unwrapping(request, listener) : listener;
    streams.send(address, address, address, new PendingCall<>(id, message, bytes, deadline, told));
  }

  private CallListener<MasterReply> unwrapping(
      MasterRequest request, CallListener<MasterReply> listener) {
    return CallListener.of(
        reply -> {
          if (reply instanceof MasterReply.Granted granted) {
            grants.accept(request, granted);
            listener.onReply(granted.reply());
          } else {
            listener.onReply(reply);
          }
        },
        listener::onFailure);
  }

  /** Breaks every connection at once: unanswered calls fail, and later ones find nothing. */
  @Override
  public void close() {
    streams.close();
  }
}
