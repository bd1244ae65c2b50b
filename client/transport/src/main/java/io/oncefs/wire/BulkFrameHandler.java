package io.oncefs.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelConfig;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundInvoker;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollChannelOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.oncefs.common.InvariantBroken;
import io.oncefs.common.Limits;
import io.oncefs.wire.codec.MalformedMessage;
import io.oncefs.wire.proto.ChunkCall;
import io.oncefs.wire.proto.Id128Proto;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Frames one end of a connection to the bulk port. Unlike HTTP/2, the protocol does not cut a large
 * message into pieces. A server can send bytes straight from a file, and each end receives them
 * with one copy.
 *
 * <p>The server sends its hello first, and the client answers. A client therefore sends nothing to
 * another program on that port, which might keep a thread waiting. The server dispatches the calls
 * in order, and replies in any order.
 *
 * <p>A client then sends a <em>probe</em>, which is a call with the id 0, an empty target and no
 * request. The server's answer {@code Done} shows that it has accepted the client, so appends can
 * move to the connection.
 *
 * <pre>
 * hello   = "oncefs" %x00.01
 * frame   = 4octet 4octet message content    ; the lengths of both
 * message = ChunkCall / ChunkAnswer          ; without others
 * content = *octet                           ; replaces the content of a ReadBytesReply
 * </pre>
 *
 * <p>Example: the header of a reply with a message of 21 bytes and 507,904 bytes of content.
 *
 * <pre>
 * 00000015 0007c000
 * </pre>
 */
public abstract class BulkFrameHandler extends ChannelInboundHandlerAdapter {
  /** The offset of the bulk port from a chunkserver's gRPC port. */
  public static final int PORT_OFFSET = 1;

  /** No other call of this client has its id. */
  protected static final ChunkCall PROBE =
      ChunkCall.newBuilder().setTarget(Id128Proto.getDefaultInstance()).build();

  /** The kernel closes the connection if sent data stays unacknowledged for this long. */
  private static final int SILENCE_MILLIS_MAX = 10_000;

  /** The time limit for the peer's hello. */
  static final int GREETING_SECONDS_MAX = 10;

  /** The TCP keepalive interval of an idle connection. */
  private static final int KEEPALIVE_SECONDS = 10;

  private static final long HELLO = 0x6f6e_6365_6673_0001L;
  private static final int HEAD_BYTES = Long.BYTES;

  /** A longer message counts as incomplete while it arrives, and may get its memory in steps. */
  private static final int SHORT_BYTES_MAX = 64 << 10;

  private static final byte[] NONE = {};

  private enum Part {
    HELLO,
    HEAD,
    MESSAGE,
    CONTENT,
    /** All further input is ignored. */
    END
  }

  /** The largest content of an incoming frame. */
  private final int contentBytesMax;

  private final byte[] head = new byte[HEAD_BYTES];
  private Part part = Part.HELLO;

  /** The buffer for the current part. {@link #filled} says how much of it has arrived. */
  private byte[] partBuffer = head;

  private int filled;
  private byte[] message = NONE;
  private int messageBytes;
  private int contentBytes;

  public BulkFrameHandler(int contentBytesMax) {
    this.contentBytesMax = contentBytesMax;
  }

  /** Called when the peer's hello has arrived. */
  protected abstract void onHello(ChannelHandlerContext context);

  /** Called for each frame. The receiver may keep both arrays. */
  protected abstract void onFrame(ChannelHandlerContext context, byte[] message, byte[] content)
      throws MalformedMessage;

  public static ByteBuf hello() {
    return Unpooled.copyLong(HELLO);
  }

  /** Whether a long message gets all its memory before it has arrived, which saves copies. */
  protected boolean allocatesAtOnce(int bytes) {
    return true;
  }

  /** Called when the memory that an incomplete message takes has changed. */
  protected void onIncompleteBytes(int bytes) {}

  /** Encodes a frame without its content, into a buffer that a socket can send as it is. */
  public static ByteBuf frameHeader(
      ByteBufAllocator allocator, MessageLite message, int contentBytes) {
    int size = message.getSerializedSize();
    ByteBuf frame = allocator.directBuffer(HEAD_BYTES + size).writeInt(size).writeInt(contentBytes);
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(frame.nioBuffer(HEAD_BYTES, size));
      message.writeTo(out);
      out.flush();
    } catch (IOException impossible) {
      frame.release();
      throw new InvariantBroken("a message exceeds its own size: " + impossible);
    }
    return frame.writerIndex(HEAD_BYTES + size);
  }

  /**
   * Keeps TLS, if there is any, from cutting and copying what is written into buffers of 16 KiB.
   */
  protected static void encryptWholeBuffers(ChannelHandlerContext context) {
    SslHandler tls = context.pipeline().get(SslHandler.class);
    if (tls != null) {
      tls.setWrapDataSize(0);
    }
  }

  /** Sends a message. A failure closes the connection, which fails the pending calls. */
  @SuppressWarnings("FutureReturnValueIgnored")
  public static void send(ChannelOutboundInvoker to, Object message) {
    to.writeAndFlush(message, to.voidPromise());
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  public static void close(ChannelOutboundInvoker connection) {
    connection.close();
  }

  @Override
  public final void handlerAdded(ChannelHandlerContext context) {
    // These options work only on Linux. Elsewhere a dead peer is noticed after minutes, or hours if
    // idle.
    ChannelConfig config = context.channel().config();
    config.setOption(EpollChannelOption.TCP_USER_TIMEOUT, SILENCE_MILLIS_MAX);
    config.setOption(EpollChannelOption.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
    config.setOption(EpollChannelOption.TCP_KEEPINTVL, KEEPALIVE_SECONDS);
    scheduleHelloTimeout(context);
  }

  /** TCP timeouts do not detect a peer that accepts the connection and then stays silent. */
  @SuppressWarnings("FutureReturnValueIgnored")
  private void scheduleHelloTimeout(ChannelHandlerContext context) {
    context
        .executor()
        .schedule(
            () -> {
              if (part == Part.HELLO) {
                disconnect(context);
              }
            },
            GREETING_SECONDS_MAX,
            TimeUnit.SECONDS);
  }

  @Override
  public final void channelRead(ChannelHandlerContext context, Object buffer) {
    ByteBuf bytes = (ByteBuf) buffer;
    try {
      while (bytes.isReadable() && part != Part.END) {
        int count = Math.min(partBuffer.length - filled, bytes.readableBytes());
        bytes.readBytes(partBuffer, filled, count);
        filled += count;
        if (filled == partBuffer.length && part == Part.MESSAGE && filled < messageBytes) {
          partBuffer = Arrays.copyOf(partBuffer, Math.min(messageBytes, 2 * filled));
          onIncompleteBytes(partBuffer.length);
        } else if (filled == partBuffer.length) {
          onPartComplete(context);
        }
      }
    } catch (MalformedMessage malformed) {
      disconnect(context);
    } finally {
      bytes.release();
    }
  }

  private void onPartComplete(ChannelHandlerContext context) throws MalformedMessage {
    switch (part) {
      case HELLO -> {
        if (ByteBuffer.wrap(head).getLong() == HELLO) {
          read(Part.HEAD, head);
          onHello(context);
        } else {
          disconnect(context);
        }
      }
      case HEAD -> {
        messageBytes = ByteBuffer.wrap(head).getInt();
        contentBytes = ByteBuffer.wrap(head).getInt(Integer.BYTES);
        if (isWithin(1, Limits.MESSAGE_BYTES_MAX, messageBytes)
            && isWithin(0, contentBytesMax, contentBytes)) {
          readMessage();
        } else {
          disconnect(context);
        }
      }
      case MESSAGE -> {
        message = partBuffer;
        if (messageBytes > SHORT_BYTES_MAX) {
          onIncompleteBytes(0);
        }
        if (contentBytes == 0) {
          onFrameComplete(context, NONE);
        } else {
          read(Part.CONTENT, new byte[contentBytes]);
        }
      }
      case CONTENT -> onFrameComplete(context, partBuffer);
      case END -> {}
    }
  }

  private void readMessage() {
    if (messageBytes <= SHORT_BYTES_MAX) {
      read(Part.MESSAGE, new byte[messageBytes]);
    } else {
      read(Part.MESSAGE, new byte[allocatesAtOnce(messageBytes) ? messageBytes : SHORT_BYTES_MAX]);
      onIncompleteBytes(partBuffer.length);
    }
  }

  private void onFrameComplete(ChannelHandlerContext context, byte[] content)
      throws MalformedMessage {
    byte[] complete = message;
    message = NONE;
    read(Part.HEAD, head);
    onFrame(context, complete, content);
  }

  private void read(Part next, byte[] into) {
    part = next;
    partBuffer = into;
    filled = 0;
  }

  private static boolean isWithin(int minimum, int maximum, int value) {
    return value >= minimum && value <= maximum;
  }

  /** Drops an incomplete frame, and closes the connection. */
  protected final void disconnect(ChannelHandlerContext context) {
    read(Part.END, NONE);
    onIncompleteBytes(0);
    close(context);
  }

  /** Closes the broken connection, which fails the pending calls. */
  @Override
  public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    disconnect(context);
  }
}
