package io.oncefs.wire.client;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.FixedRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.oncefs.common.HostPort;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.wire.BufferAllocator;
import io.oncefs.wire.BulkFrameHandler;
import io.oncefs.wire.DeadlineTracker;
import io.oncefs.wire.ListenerRunner;
import io.oncefs.wire.Network;
import io.oncefs.wire.RawMarshaller;
import io.oncefs.wire.TcpKeepalive;
import io.oncefs.wire.codec.ChunkReplyCodec;
import io.oncefs.wire.codec.MalformedMessage;
import io.oncefs.wire.proto.ChunkAnswer;
import io.oncefs.wire.proto.ChunkCall;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of one connection for large reads. It accepts calls from the server's hello
 * until it breaks, and then fails the pending ones.
 */
final class BulkConnection extends BulkFrameHandler implements DeadlineTracker.Watched {
  private static final int CONNECT_MILLIS_MAX = 5_000;

  /** The pause after a failed connection. A server without a bulk port rarely gains one. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** If a call times out and nothing has arrived for this long, the connection is closed. */
  private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** The size of a socket read. With less, both ends wait for each other more often. */
  private static final int RECEIVED_BYTES = 1 << 20;

  private final Network network;
  private final String address;

  /** This and the following fields are guarded by the monitor. */
  private final Map<Long, PendingCall<ChunkCall, ChunkReply>> unanswered = new HashMap<>();

  private @Nullable Channel channel;
  private boolean greeted;
  private boolean ended;
  private long retryAtNanos;

  /** When bytes last arrived, or when the idle connection got a call. */
  private long lastReadNanos;

  private BulkConnection(Network network, String address) {
    super(Limits.READ_BYTES_MAX);
    this.network = network;
    this.address = address;
  }

  /** Starts to connect in the background. */
  static BulkConnection open(Network network, String address) {
    BulkConnection connection = new BulkConnection(network, address);
    network.lookups().execute(connection::connect);
    return connection;
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private void connect() {
    try {
      HostPort server = HostPort.parse(address).above(PORT_OFFSET);
      Bootstrap bootstrap =
          new Bootstrap()
              .group(network.threads())
              .channel(network.socketType())
              .option(ChannelOption.TCP_NODELAY, true)
              .option(ChannelOption.ALLOCATOR, BufferAllocator.POOL)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
              .option(
                  ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(RECEIVED_BYTES))
              .handler(network.credentials().connectsWithTls() ? withTls(server) : this);
      ChannelFuture connecting =
          bootstrap.connect(new InetSocketAddress(server.host(), server.port()));
      // A channel that could not be created, for lack of a file descriptor, never reports a close.
      connecting.addListener(
          connected -> {
            if (!connected.isSuccess()) {
              end("no connection");
            }
          });
      connecting.channel().closeFuture().addListener(closed -> end("the connection broke"));
    } catch (RuntimeException noAddress) {
      end(String.valueOf(noAddress.getMessage()));
    }
  }

  private ChannelHandler withTls(HostPort server) {
    SslContext tls = network.tls().client(CallContext.Role.CHUNKSERVER);
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel opened) {
        opened
            .pipeline()
            .addLast(tls.newHandler(opened.alloc(), server.host(), server.port()))
            .addLast(BulkConnection.this);
      }
    };
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    synchronized (this) {
      channel = context.channel();
    }
    if (hasEnded()) {
      close(context);
      return;
    }
    TcpKeepalive.enable(context.channel());
  }

  private synchronized boolean hasEnded() {
    return ended;
  }

  @Override
  protected synchronized void onHello(ChannelHandlerContext context) {
    // The hello must precede all calls, which are sent once the flag is set.
    send(context, hello());
    greeted = true;
  }

  /**
   * Sends a call, and guarantees it an outcome.
   *
   * @return false if this connection cannot take it now. The call is then unchanged.
   */
  boolean offer(PendingCall<ChunkCall, ChunkReply> pending) {
    Channel to;
    synchronized (this) {
      to = channel;
      if (to == null || !greeted || ended || unanswered.size() >= Limits.STREAM_CALLS_MAX) {
        return false;
      }
      if (unanswered.isEmpty()) {
        lastReadNanos = network.host().clock().nanos();
      }
      unanswered.put(pending.id(), pending);
    }
    send(to, frameHeader(pending.takeMessage(), 0));
    network.deadlines().watch(this);
    return true;
  }

  /** Whether it has ended, and a new connection may be tried. */
  synchronized boolean isReplaceable() {
    return ended && network.host().clock().nanos() - retryAtNanos >= 0;
  }

  @Override
  public synchronized void channelReadComplete(ChannelHandlerContext context) {
    lastReadNanos = network.host().clock().nanos();
  }

  @Override
  protected void onFrame(ChannelHandlerContext context, byte[] message, byte[] content)
      throws MalformedMessage {
    ChunkAnswer answer = RawMarshaller.read(ChunkAnswer.parser(), message);
    PendingCall<ChunkCall, ChunkReply> answered;
    synchronized (this) {
      answered = unanswered.remove(answer.getId());
    }
    if (answered != null) {
      ListenerRunner.run(network.host().faults(), () -> deliver(answered, answer, content));
    }
  }

  private static void deliver(
      PendingCall<ChunkCall, ChunkReply> answered, ChunkAnswer answer, byte[] content) {
    try {
      ChunkReply reply = ChunkReplyCodec.read(answer);
      answered.succeed(
          reply instanceof ReadBytes read
              ? new ReadBytes(
                  Slice.of(content), read.crc32c(), read.committedLength(), read.sealed())
              : reply);
    } catch (MalformedMessage malformed) {
      answered.fail(CallFailure.MALFORMED, String.valueOf(malformed.getMessage()));
    }
  }

  @Override
  public boolean expire(long nowNanos) {
    List<PendingCall<ChunkCall, ChunkReply>> overdue = new ArrayList<>(0);
    boolean waiting;
    boolean silent;
    synchronized (this) {
      unanswered
          .values()
          .removeIf(each -> each.deadlineNanos() - nowNanos <= 0 && overdue.add(each));
      waiting = !unanswered.isEmpty();
      silent = !overdue.isEmpty() && nowNanos - lastReadNanos >= SILENCE_NANOS_MAX;
      // Treats it as never established, so that the next connection waits for the pause.
      greeted &= !silent;
    }
    failAll(overdue, CallFailure.TIMEOUT, "no answer from " + address + " in time");
    if (silent) {
      end("the server has stopped responding");
    }
    return waiting;
  }

  /** Closes the connection, and fails every pending call. */
  void end(String reason) {
    List<PendingCall<ChunkCall, ChunkReply>> abandoned;
    Channel open;
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      open = channel;
      // A connection that worked is replaced at once.
      retryAtNanos = network.host().clock().nanos() + (greeted ? 0 : RETRY_NANOS);
      abandoned = new ArrayList<>(unanswered.values());
      unanswered.clear();
    }
    if (open != null) {
      close(open);
    }
    failAll(abandoned, CallFailure.BROKEN, address + ": " + reason);
  }

  private void failAll(
      Collection<PendingCall<ChunkCall, ChunkReply>> calls, CallFailure failure, String detail) {
    if (!calls.isEmpty()) {
      network.loop().execute(() -> calls.forEach(each -> each.fail(failure, detail)));
    }
  }
}
