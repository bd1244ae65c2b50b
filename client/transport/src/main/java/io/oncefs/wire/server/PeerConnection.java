package io.oncefs.wire.server;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.PendingWriteQueue;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.wire.Network;
import io.oncefs.wire.security.AuthenticationFailed;
import io.oncefs.wire.security.Authenticator;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Terminates TLS on an accepted connection and keeps track of who is at its other end. Everything
 * runs on the connection's network thread.
 *
 * <p>The first byte tells whether the peer speaks TLS, and nothing is sent before it arrives. The
 * connection is closed if it is not authenticated in time, or when its identity stops being valid.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerConnection extends ChannelDuplexHandler {
  /** Connections from one address that are not authenticated yet. */
  static final int HANDSHAKES_PER_ADDRESS_MAX = 256;

  private static final int AUTHENTICATE_SECONDS_MAX = 10;
  private static final byte TLS_HANDSHAKE = 0x16;

  private static final CallContext TOKEN_HOLDER =
      CallContext.of("anonymous", Role.CLIENT, List.of(), CallContext.Method.CHUNK_TOKEN);

  /**
   * What the connections of one port share.
   *
   * @param name for the audit log
   * @param chunkTokens whether a client may connect without a certificate, because each of its
   *     requests needs a chunk token
   */
  record Port(String name, Network network, Authenticator authenticator, boolean chunkTokens) {}

  private final Port port;
  private final Authenticator authenticator;
  private final Channel channel;
  private final String address;
  private final String host;

  /** Writes that wait for the first byte; null afterwards. */
  private @Nullable PendingWriteQueue held;

  private @Nullable SslHandler tls;
  private boolean established;
  private @Nullable String counted;
  private @Nullable CallContext caller;
  private String token = "";
  private @Nullable Future<?> timer;

  PeerConnection(Port port, Channel channel) {
    this.port = port;
    this.authenticator = port.authenticator();
    this.channel = channel;
    this.address = Authenticator.describe(channel.remoteAddress());
    this.host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    held = new PendingWriteQueue(context);
    timer =
        context.executor().schedule(() -> disconnect(), AUTHENTICATE_SECONDS_MAX, TimeUnit.SECONDS);
    channel.closeFuture().addListener(closed -> release());
    if (!countAs("handshake from " + host, HANDSHAKES_PER_ADDRESS_MAX)) {
      audit("too many handshakes are in progress from this address");
      context.executor().execute(this::disconnect);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (held == null) {
      context.write(message, promise);
    } else {
      held.add(message, promise.unvoid());
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    PendingWriteQueue waiting = held;
    ByteBuf bytes = (ByteBuf) message;
    if (waiting == null || !bytes.isReadable()) {
      context.fireChannelRead(message);
      return;
    }
    held = null;
    if (bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE) {
      tls = port.network().tls().server().newHandler(context.alloc());
      context.pipeline().addFirst(tls);
    } else {
      established = true;
    }
    waiting.removeAndWriteAll();
    context.flush();
    context.pipeline().fireChannelRead(message);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      established = handshake.isSuccess();
      if (handshake.cause() instanceof SSLException failed) {
        audit("TLS handshake failed: " + failed.getMessage());
      }
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause.getCause() instanceof SSLException) {
      disconnect();
    } else {
      context.fireExceptionCaught(cause);
    }
  }

  /**
   * Returns who sends the requests of this connection. A failure is audited.
   *
   * @param bearer the token that came with the stream; empty if none did
   */
  CallContext authenticate(String bearer) throws AuthenticationFailed {
    if (caller != null && bearer.equals(token)) {
      return caller;
    }
    try {
      if (caller != null) {
        throw new AuthenticationFailed("the bearer token has changed; connect again");
      }
      CallContext identified = identify(bearer).from(address);
      admit(identified);
      caller = identified;
      token = bearer;
      restartTimer();
      return identified;
    } catch (AuthenticationFailed refused) {
      audit(refused.reason());
      throw refused;
    }
  }

  private CallContext identify(String bearer) throws AuthenticationFailed {
    if (!established) {
      throw new AuthenticationFailed("the TLS handshake is not complete");
    }
    SSLSession session = tls == null ? null : tls.engine().getSession();
    return port.chunkTokens()
        ? Objects.requireNonNullElse(authenticator.identify(session, ""), TOKEN_HOLDER)
        : authenticator.require(session, bearer);
  }

  private void admit(CallContext identified) throws AuthenticationFailed {
    int max = authenticator.credentials().settings().connectionsPerUser();
    boolean anonymous = identified.method() == CallContext.Method.CHUNK_TOKEN;
    String holder = anonymous ? "address " + host : "user " + identified.principal();
    if (identified.isServer()) {
      uncount();
    } else if (!countAs(holder, max)) {
      throw new AuthenticationFailed(
          holder + " has " + max + " connections, the limit of oncefs.tls.connections-per-user");
    }
  }

  private void restartTimer() {
    stopTimer();
    long period = Authenticator.RECHECK_SECONDS;
    if (tls != null && channel.isOpen()) {
      timer =
          channel
              .eventLoop()
              .scheduleWithFixedDelay(this::recheck, period, period, TimeUnit.SECONDS);
    }
  }

  private void recheck() {
    try {
      CallContext unused = identify(token);
    } catch (AuthenticationFailed ended) {
      audit("closing the connection: " + ended.reason());
      disconnect();
    } catch (RuntimeException failed) {
      // The checks end with this exception, so the connection must not outlive them.
      disconnect();
      throw failed;
    }
  }

  private boolean countAs(String holder, int max) {
    if (!channel.isOpen() || !authenticator.tryAcquire(holder, max)) {
      return false;
    }
    uncount();
    counted = holder;
    return true;
  }

  private void uncount() {
    if (counted != null) {
      authenticator.release(counted);
      counted = null;
    }
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  private void release() {
    stopTimer();
    uncount();
    if (held != null) {
      held.removeAndFailAll(new ClosedChannelException());
      held = null;
    }
  }

  /** Closes beneath gRPC, which would wait for its streams to end. */
  private void disconnect() {
    ChannelHandlerContext context = channel.pipeline().context(this);
    if (context != null) {
      context.close();
    }
  }

  private void audit(String reason) {
    authenticator.audit().rejection(address, port.name(), reason);
  }
}
