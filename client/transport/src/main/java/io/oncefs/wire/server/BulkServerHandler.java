package io.oncefs.wire.server;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.DefaultFileRegion;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.ReadBytes;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.protocol.FileRun;
import io.oncefs.protocol.rpc.ChunkService;
import io.oncefs.protocol.rpc.ReadAnswer;
import io.oncefs.wire.BulkFrameHandler;
import io.oncefs.wire.RawMarshaller;
import io.oncefs.wire.codec.ChunkErrorReplies;
import io.oncefs.wire.codec.ChunkRequestCodec;
import io.oncefs.wire.codec.MalformedMessage;
import io.oncefs.wire.proto.ChunkCall;
import io.oncefs.wire.security.AuthenticationFailed;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Serves one large-read connection. It stops reading calls while too many reply bytes are unsent.
 * Replies that are not in a file are copied to network buffers, which have one limit for all
 * connections.
 */
final class BulkServerHandler extends BulkFrameHandler implements MemoryLimiter.Holder {
  /** No further call is dispatched while this many requested bytes are unsent. */
  private static final int IN_FLIGHT_BYTES_MAX = 8 << 20;

  /** The cost of a call in addition to the bytes that it requests, which may be none. */
  private static final int OVERHEAD_BYTES = 1 << 10;

  private final Channel connection;
  private final ChunkService service;
  private final HandlerRunner handlers;
  private final MemoryLimiter memory;

  /**
   * Permits to answer from a file, which stays open until the reply is sent. All connections share
   * them.
   */
  private final Semaphore files;

  private final MemoryLimiter.Progress movement = new MemoryLimiter.Progress();

  /** The bytes that were copied to network buffers and are not sent yet. */
  private final AtomicLong heldBytes = new AtomicLong();

  /** This and the next field belong to the connection's network thread. */
  private final Queue<ChunkCall> waiting = new ArrayDeque<>();

  private long inFlightBytes;

  /** Null on a server without TLS. */
  private @Nullable PeerConnection peer;

  /** Null until the peer is authenticated. */
  private @Nullable CallContext caller = CallContext.UNAUTHENTICATED;

  BulkServerHandler(
      Channel connection,
      ChunkService service,
      HandlerRunner handlers,
      MemoryLimiter memory,
      Semaphore files) {
    super(0);
    this.connection = connection;
    this.service = service;
    this.handlers = handlers;
    this.memory = memory;
    this.files = files;
  }

  /**
   * Serves only a peer that this connection authenticates. Call it before the channel is active.
   */
  void secureWith(PeerConnection connected) {
    peer = connected;
    caller = null;
  }

  @Override
  public long heldBytes() {
    return heldBytes.get();
  }

  @Override
  public MemoryLimiter.Progress progress() {
    return movement;
  }

  @Override
  public void evict() {
    close(connection);
  }

  private void hold(long delta) {
    heldBytes.addAndGet(delta);
    memory.changed(this, delta);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    send(context, hello());
  }

  @Override
  protected void onHello(ChannelHandlerContext context) {
    try {
      if (peer != null) {
        caller = peer.authenticate("");
      }
    } catch (AuthenticationFailed refused) {
      // The client falls back to gRPC, which reports the reason.
      close(context);
    }
  }

  @Override
  protected void onFrame(ChannelHandlerContext context, byte[] message, byte[] content)
      throws MalformedMessage {
    if (caller != null) {
      waiting.add(RawMarshaller.read(ChunkCall.parser(), message));
      dispatch(context);
    }
  }

  private void dispatch(ChannelHandlerContext context) {
    while (mayAnswer() && !waiting.isEmpty()) {
      ChunkCall call = waiting.remove();
      long cost = OVERHEAD_BYTES + Math.max(0L, call.getRead().getMax());
      Answer answer = new Answer(context, call.getId(), cost);
      inFlightBytes += cost;
      dispatch(call, answer);
    }
    context.channel().config().setAutoRead(waiting.isEmpty());
  }

  /** While memory is scarce, each connection gets one reply at a time. */
  private boolean mayAnswer() {
    return inFlightBytes == 0 || (inFlightBytes < IN_FLIGHT_BYTES_MAX && !memory.isScarce());
  }

  private void dispatch(ChunkCall call, Answer answer) {
    try {
      StoreId target = ChunkRequestCodec.readTarget(call);
      Read read = MalformedMessage.guard(ChunkRequestCodec.read(call), BulkServerHandler::onlyRead);
      CallContext reader = ChunkRequestCodec.readToken(call, Objects.requireNonNull(caller));
      // The kernel cannot encrypt what it sends from a file.
      answer.mayUseFile = peer == null && files.tryAcquire();
      Runnable reading =
          answer.mayUseFile
              ? () -> service.read(reader, target, read, answer)
              : () -> service.handle(reader, target, read, answer);
      if (!handlers.run(reading)) {
        answer.tryReply(ChunkErrorReplies.failed(), Unpooled.EMPTY_BUFFER, 0);
      }
    } catch (MalformedMessage malformed) {
      answer.accept(ChunkErrorReplies.malformed(malformed));
    }
  }

  private static Read onlyRead(ChunkRequest request) {
    if (request instanceof Read read) {
      return read;
    }
    throw new IllegalArgumentException("only reads are answered on this port");
  }

  /** Drops the waiting calls, because their client is gone. */
  @Override
  public void channelInactive(ChannelHandlerContext context) {
    waiting.clear();
  }

  /** Sends the single reply to a call. */
  private final class Answer implements ReadAnswer {
    private final ChannelHandlerContext context;
    private final long id;
    private final long cost;
    private final AtomicBoolean replied = new AtomicBoolean();

    /** Whether it holds a file permit. It belongs to the connection's network thread. */
    private boolean mayUseFile;

    Answer(ChannelHandlerContext context, long id, long cost) {
      this.context = context;
      this.id = id;
      this.cost = cost;
    }

    @Override
    public void accept(ChunkReply reply) {
      if (reply instanceof ReadBytes read) {
        Slice bytes = read.bytes();
        reply(
            new ReadBytes(Slice.EMPTY, read.crc32c(), read.committedLength(), read.sealed()),
            Unpooled.wrappedBuffer(bytes.array(), bytes.arrayOffset(), bytes.length()),
            bytes.length());
      } else {
        reply(reply, Unpooled.EMPTY_BUFFER, 0);
      }
    }

    @Override
    public void accept(ReadBytes reply, FileRun bytes) {
      reply(reply, new Region(bytes), bytes.length());
    }

    private void reply(ChunkReply reply, Object content, int contentBytes) {
      if (!tryReply(reply, content, contentBytes)) {
        handlers.report("a read was answered twice; the second answer is " + reply);
      }
    }

    /** Sends the reply unless one was already given. In either case, the content is released. */
    boolean tryReply(ChunkReply reply, Object content, int contentBytes) {
      if (!replied.compareAndSet(false, true)) {
        ReferenceCountUtil.release(content);
        return false;
      }
      try {
        context.executor().execute(() -> send(reply, content, contentBytes));
      } catch (RejectedExecutionException ended) {
        ReferenceCountUtil.release(content);
      }
      return true;
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void send(ChunkReply reply, Object content, int contentBytes) {
      int copied = content instanceof ByteBuf ? contentBytes : 0;
      hold(copied);
      context.write(frameHeader(ChunkErrorReplies.write(id, reply), contentBytes));
      context
          .writeAndFlush(content)
          .addListener(
              sent -> {
                inFlightBytes -= cost;
                hold(-copied);
                if (mayUseFile) {
                  files.release();
                }
                if (sent.isSuccess()) {
                  dispatch(context);
                } else {
                  // A reply may be half sent, so the client could not parse anything after it.
                  close(context);
                }
              });
    }
  }

  /** A file range that the kernel sends from its page cache. */
  private static final class Region extends DefaultFileRegion {
    private final FileRun bytes;

    Region(FileRun bytes) {
      super(bytes.file(), bytes.position(), bytes.length());
      this.bytes = bytes;
    }

    @Override
    protected void deallocate() {
      bytes.close();
    }
  }
}
