package io.oncefs.wire.client;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.FixedRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.WriteBufferWaterMark;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.oncefs.common.HostPort;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.wire.BufferAllocator;
import io.oncefs.wire.BulkFrameHandler;
import io.oncefs.wire.DeadlineTracker;
import io.oncefs.wire.ListenerRunner;
import io.oncefs.wire.Network;
import io.oncefs.wire.TcpKeepalive;
import io.oncefs.wire.codec.MalformedMessage;
import io.oncefs.wire.codec.chunk.ChunkReplyCodec;
import io.oncefs.wire.proto.ChunkAnswer;
import io.oncefs.wire.proto.ChunkCall;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of one connection to a bulk port. It carries the calls of one lane in order,
 * from the server's greeting until it breaks, and then fails the pending ones. The socket gets only
 * as much as it can send soon. The rest waits in a {@link CallQueue}.
 */
final class BulkConnection extends BulkFrameHandler implements DeadlineTracker.Watched {
  private static final int CONNECT_MILLIS_MAX = 5_000;

  /** The pause after a failed connection. A server without a bulk port rarely gains one. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** If a read times out and nothing has arrived for this long, the connection is closed. */
  private static final long READ_SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** The same for the other lanes, whose late replies are still useful. */
  private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** Further calls are encoded only while the socket's buffers hold less than the upper mark. */
  private static final WriteBufferWaterMark SENDING_BYTES =
      new WriteBufferWaterMark(256 << 10, 512 << 10);

  private static final ChunkClientCodec CODEC = new ChunkClientCodec();

  /** The size of a socket read. With less, both ends wait for each other more often. */
  private static final int RECEIVED_BYTES = 1 << 20;

  private enum State {
    CONNECTING,
    /** The server has sent its hello, and answers reads. */
    GREETED,
    /** The server has answered the probe. */
    PROBED,
    /** It accepts the calls of its lane, but keeps them behind those that were sent over gRPC. */
    HOLDING,
    OPEN,
    ENDED
  }

  private final Network network;
  private final String address;

  /** Whether it carries the lane of reads, whose order does not matter. */
  private final boolean forReads;

  /** This and the following fields are guarded by the monitor. */
  private final CallQueue<ChunkCall, ChunkReply> calls = new CallQueue<>(CODEC.callsMax());

  private State state = State.CONNECTING;
  private @Nullable Channel channel;
  private boolean sendDue;
  private long retryAtNanos;

  /** When bytes last arrived, or when the idle connection got a call. */
  private long lastReadNanos;

  private BulkConnection(Network network, String address, boolean forReads) {
    super(Limits.READ_BYTES_MAX);
    this.network = network;
    this.address = address;
    this.forReads = forReads;
  }

  /** Starts to connect in the background. */
  static BulkConnection open(Network network, String address, ChunkRequest.Lane lane) {
    BulkConnection connection =
        new BulkConnection(network, address, lane == ChunkRequest.Lane.READ);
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
              .option(ChannelOption.WRITE_BUFFER_WATER_MARK, SENDING_BYTES)
              .option(
                  ChannelOption.RECVBUF_ALLOCATOR,
                  forReads
                      ? new FixedRecvByteBufAllocator(RECEIVED_BYTES)
                      : BufferAllocator.forRequests())
              .handler(network.credentials().connectsWithTls() ? withTls(server) : this);
      ChannelFuture connecting =
          bootstrap.connect(new InetSocketAddress(server.host(), server.port()));
      // A channel that could not be created, for lack of a file descriptor, never reports a close.
      connecting.addListener(connected -> {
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
    return state == State.ENDED;
  }

  @Override
  protected synchronized void onHello(ChannelHandlerContext context) {
    if (state == State.CONNECTING) {
      // A failed write ends the connection at once, so the state is set first.
      state = State.GREETED;
      encryptWholeBuffers(context);
      send(context, hello());
      send(context, frameHeader(context.alloc(), PROBE, 0));
    }
  }

  /**
   * Sends a call, and guarantees it an outcome.
   *
   * @return false if this connection cannot take it now. The call is then unchanged.
   */
  synchronized boolean offer(PendingCall<ChunkCall, ChunkReply> pending, ChunkRequest request) {
    boolean accepts =
        switch (state) {
          case GREETED -> request instanceof ChunkRequest.Read;
          case HOLDING, OPEN -> true;
          case CONNECTING, PROBED, ENDED -> false;
        };
    if (!accepts) {
      return false;
    }
    if (calls.isEmpty()) {
      lastReadNanos = network.host().clock().nanos();
    }
    if (calls.offer(pending)) {
      scheduleSend();
      network.deadlines().watch(this);
    } else {
      network.loop().execute(() -> CODEC.overloaded(pending, address));
    }
    return true;
  }

  /**
   * Starts to accept the calls of an ordered lane, if the server takes them. They wait for {@link
   * #release}.
   *
   * @return whether this call has started it
   */
  synchronized boolean startHolding() {
    boolean starts = state == State.PROBED;
    if (starts) {
      state = State.HOLDING;
    }
    return starts;
  }

  /** Sends the held calls, because the server has dispatched all that preceded them. */
  synchronized void release() {
    if (state == State.HOLDING) {
      state = State.OPEN;
      scheduleSend();
    }
  }

  private void scheduleSend() {
    Channel to = Objects.requireNonNull(channel);
    if (!sendDue && to.isWritable()) {
      sendDue = true;
      try {
        to.eventLoop().execute(() -> sendQueued(to));
      } catch (RejectedExecutionException stopped) {
        // The channel was closed with its thread, which fails the calls.
      }
    }
  }

  @Override
  public synchronized void channelWritabilityChanged(ChannelHandlerContext context) {
    if (calls.hasUnsent()) {
      scheduleSend();
    }
  }

  /**
   * Runs on the connection's network thread. It encodes without the lock, because that copies the
   * payload.
   */
  @SuppressWarnings("FutureReturnValueIgnored")
  private void sendQueued(Channel to) {
    try {
      for (ChunkCall next = takeNext(to); next != null; next = takeNext(to)) {
        to.write(frameHeader(to.alloc(), next, 0), to.voidPromise());
      }
      to.flush();
    } catch (OutOfMemoryError noMemory) {
      end("no network memory is available");
    }
  }

  private synchronized @Nullable ChunkCall takeNext(Channel to) {
    sendDue = state != State.HOLDING && calls.hasUnsent() && to.isWritable();
    return sendDue ? calls.takeMessage() : null;
  }

  /** Whether it has ended, and a new connection may be tried. */
  synchronized boolean isReplaceable() {
    return hasEnded() && network.host().clock().nanos() - retryAtNanos >= 0;
  }

  @Override
  public synchronized void channelReadComplete(ChannelHandlerContext context) {
    lastReadNanos = network.host().clock().nanos();
  }

  @Override
  protected void onFrame(ChannelHandlerContext context, byte[] message, byte[] content)
      throws MalformedMessage {
    ChunkAnswer answer = CODEC.parse(message);
    PendingCall<ChunkCall, ChunkReply> answered;
    synchronized (this) {
      if (answer.getId() == PROBE.getId() && answer.hasDone() && state == State.GREETED) {
        state = forReads ? State.OPEN : State.PROBED;
      }
      answered = calls.takeAnswered(answer.getId());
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
    List<PendingCall<ChunkCall, ChunkReply>> overdue;
    boolean waiting;
    boolean silent;
    synchronized (this) {
      overdue = calls.takeOverdue(nowNanos);
      waiting = !calls.isEmpty();
      silent = nowNanos - lastReadNanos >= (forReads ? READ_SILENCE_NANOS_MAX : SILENCE_NANOS_MAX);
    }
    failAll(overdue, CallFailure.TIMEOUT, "no answer from " + address + " in time");
    if (silent && !overdue.isEmpty()) {
      end("the server has stopped responding", true);
    }
    return waiting;
  }

  /** Closes the connection, and fails every pending call. */
  void end(String reason) {
    end(reason, false);
  }

  private void end(String reason, boolean silent) {
    List<PendingCall<ChunkCall, ChunkReply>> abandoned;
    Channel open;
    synchronized (this) {
      if (hasEnded()) {
        return;
      }
      // A reader's connection that worked is replaced at once. A writer's may have been closed for
      // lack of memory, and a second failure in a row would seal its chunk.
      boolean atOnce = forReads && !silent && state != State.CONNECTING;
      retryAtNanos = network.host().clock().nanos() + (atOnce ? 0 : RETRY_NANOS);
      state = State.ENDED;
      open = channel;
      abandoned = calls.takeAll();
    }
    if (open != null) {
      close(open);
    }
    failAll(abandoned, CallFailure.BROKEN, address + ": " + reason);
  }

  private void failAll(
      List<PendingCall<ChunkCall, ChunkReply>> failed, CallFailure failure, String detail) {
    if (!failed.isEmpty()) {
      network.loop().execute(() -> failed.forEach(each -> each.fail(failure, detail)));
    }
  }
}
