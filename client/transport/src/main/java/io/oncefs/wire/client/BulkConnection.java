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
 * The asking end of one connection for large reads. It takes calls from when the server has greeted
 * it until it breaks, and then every call has an outcome.
 */
final class BulkConnection extends BulkFrameHandler implements DeadlineTracker.Watched {
  private static final int CONNECT_MILLIS_MAX = 5_000;

  /** Nobody may listen there, and then that seldom changes. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** If nothing came for so long and a call is given up, so is the connection. */
  private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** Taken from the socket at once: with less, both ends wait for each other more often. */
  private static final int RECEIVED_BYTES = 1 << 20;

  private final Network network;
  private final String address;

  /** What follows is guarded by this. */
  private final Map<Long, PendingCall<ChunkCall, ChunkReply>> unanswered = new HashMap<>();

  private @Nullable Channel channel;
  private boolean greeted;
  private boolean ended;
  private long retryAtNanos;

  /** When bytes came last, or were first waited for since. */
  private long heardNanos;

  private BulkConnection(Network network, String address) {
    super(Limits.READ_BYTES_MAX);
    this.network = network;
    this.address = address;
  }

  /** Begins to connect. */
  static BulkConnection open(Network network, String address) {
    BulkConnection connection = new BulkConnection(network, address);
    network.lookups().execute(connection::connect);
    return connection;
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private void connect() {
    try {
      HostPort server = HostPort.parse(address).above(PORT_ABOVE);
      Bootstrap bootstrap =
          new Bootstrap()
              .group(network.threads())
              .channel(network.socketType())
              .option(ChannelOption.TCP_NODELAY, true)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
              .option(
                  ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(RECEIVED_BYTES))
              .handler(network.credentials().connectsWithTls() ? withTls(server) : this);
      ChannelFuture connecting =
          bootstrap.connect(new InetSocketAddress(server.host(), server.port()));
      // A channel that could not even be made, for want of a file descriptor, is never closed.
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
    if (isOver()) {
      close(context);
      return;
    }
    TcpKeepalive.enable(context.channel());
  }

  private synchronized boolean isOver() {
    return ended;
  }

  @Override
  protected synchronized void greeted(ChannelHandlerContext context) {
    // Before any call: those are sent once this is seen.
    send(context, hello());
    greeted = true;
  }

  /**
   * Takes a call: it will have an outcome.
   *
   * @return false if it cannot be asked here now; the call is as it was
   */
  boolean offer(PendingCall<ChunkCall, ChunkReply> pending) {
    Channel to;
    synchronized (this) {
      to = channel;
      if (to == null || !greeted || ended || unanswered.size() >= Limits.STREAM_CALLS_MAX) {
        return false;
      }
      if (unanswered.isEmpty()) {
        heardNanos = network.host().clock().nanos();
      }
      unanswered.put(pending.id(), pending);
    }
    send(to, beginning(pending.takeMessage(), 0));
    network.deadlines().watch(this);
    return true;
  }

  /** Whether another one is to be tried in its place. */
  synchronized boolean isToBeReplaced() {
    return ended && network.host().clock().nanos() - retryAtNanos >= 0;
  }

  @Override
  public synchronized void channelReadComplete(ChannelHandlerContext context) {
    heardNanos = network.host().clock().nanos();
  }

  @Override
  protected void received(ChannelHandlerContext context, byte[] message, byte[] content)
      throws MalformedMessage {
    ChunkAnswer answer = RawMarshaller.read(ChunkAnswer.parser(), message);
    PendingCall<ChunkCall, ChunkReply> answered;
    synchronized (this) {
      answered = unanswered.remove(answer.getId());
    }
    if (answered != null) {
      ListenerRunner.tell(network.host().faults(), () -> deliver(answered, answer, content));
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
      silent = !overdue.isEmpty() && nowNanos - heardNanos >= SILENCE_NANOS_MAX;
      // It does not work any more: the next one is not to be tried at once.
      greeted &= !silent;
    }
    failAll(overdue, CallFailure.TIMEOUT, "no answer from " + address + " in time");
    if (silent) {
      end("nothing came any more");
    }
    return waiting;
  }

  /** Breaks it: every unanswered call fails, and it takes no other. */
  void end(String reason) {
    List<PendingCall<ChunkCall, ChunkReply>> left;
    Channel open;
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      open = channel;
      // At once if it worked.
      retryAtNanos = network.host().clock().nanos() + (greeted ? 0 : RETRY_NANOS);
      left = new ArrayList<>(unanswered.values());
      unanswered.clear();
    }
    if (open != null) {
      close(open);
    }
    failAll(left, CallFailure.BROKEN, address + ": " + reason);
  }

  private void failAll(
      Collection<PendingCall<ChunkCall, ChunkReply>> calls, CallFailure failure, String detail) {
    if (!calls.isEmpty()) {
      network.loop().execute(() -> calls.forEach(each -> each.fail(failure, detail)));
    }
  }
}
