package io.oncefs.wire;

import com.google.protobuf.MessageLite;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelConfig;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundInvoker;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollChannelOption;
import io.oncefs.wire.codec.MalformedMessage;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Frames one end of a large-read connection. The protocol lets a server send bytes straight from a
 * file, and a client receive them with one copy.
 *
 * <p>The server sends its hello first, and the client answers. A client therefore sends nothing to
 * another program on that port, which might keep a thread waiting. Calls and replies follow in any
 * order.
 *
 * <pre>
 * hello   = "oncefs" %x00.01
 * frame   = 4octet 4octet message content    ; how long both are
 * message = ChunkCall / ChunkAnswer
 * content = *octet                           ; of a ReadBytesReply, whose own is empty then
 * </pre>
 *
 * <p>Example: the header of a reply with a message of 21 bytes and 507,904 bytes of content.
 *
 * <pre>
 * 00000015 0007c000
 * </pre>
 */
public abstract class BulkFrameHandler extends ChannelInboundHandlerAdapter {
  /** How far above a chunkserver's port it listens for these connections. */
  public static final int PORT_ABOVE = 1;

  /** So long the other side may take nothing of what is sent, then the kernel gives it up. */
  private static final int SILENCE_MILLIS_MAX = 10_000;

  /** From when the connection is begun until the other side has said hello. */
  static final int GREETING_SECONDS_MAX = 10;

  /** How often the kernel asks whether the other side of an idle connection is there. */
  private static final int PROBE_SECONDS = 10;

  private static final long HELLO = 0x6f6e_6365_6673_0001L;
  private static final int HEAD_BYTES = Long.BYTES;
  private static final int MESSAGE_BYTES_MAX = 64 << 10;
  private static final byte[] NONE = {};

  private enum Part {
    HELLO,
    HEAD,
    MESSAGE,
    CONTENT,
    /** Nothing that comes is read any more. */
    END
  }

  /** The most content a frame from the other side may have. */
  private final int contentBytesMax;

  private final byte[] head = new byte[HEAD_BYTES];
  private Part part = Part.HELLO;

  /** What the part is read into, and how much of it is there. */
  private byte[] filling = head;

  private int filled;
  private byte[] message = NONE;
  private int contentBytes;

  public BulkFrameHandler(int contentBytesMax) {
    this.contentBytesMax = contentBytesMax;
  }

  /** The other side speaks as this one does. */
  protected abstract void greeted(ChannelHandlerContext context);

  /** Both arrays are the receiver's. */
  protected abstract void received(ChannelHandlerContext context, byte[] message, byte[] content)
      throws MalformedMessage;

  public static ByteBuf hello() {
    return Unpooled.copyLong(HELLO);
  }

  /** All of a frame but its content. */
  public static ByteBuf beginning(MessageLite message, int contentBytes) {
    byte[] bytes = message.toByteArray();
    return Unpooled.wrappedBuffer(
        ByteBuffer.allocate(HEAD_BYTES).putInt(bytes.length).putInt(contentBytes).flip(),
        ByteBuffer.wrap(bytes));
  }

  /** What cannot be sent breaks the connection, and whoever waits hears that it ended. */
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
    // Only Linux can; elsewhere it takes the kernel some minutes, or hours while nothing is sent.
    ChannelConfig config = context.channel().config();
    config.setOption(EpollChannelOption.TCP_USER_TIMEOUT, SILENCE_MILLIS_MAX);
    config.setOption(EpollChannelOption.TCP_KEEPIDLE, PROBE_SECONDS);
    config.setOption(EpollChannelOption.TCP_KEEPINTVL, PROBE_SECONDS);
    endUnlessGreeted(context);
  }

  /** Who listens and says nothing has a kernel that answers well. */
  @SuppressWarnings("FutureReturnValueIgnored")
  private void endUnlessGreeted(ChannelHandlerContext context) {
    context
        .executor()
        .schedule(
            () -> {
              if (part == Part.HELLO) {
                end(context);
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
        int count = Math.min(filling.length - filled, bytes.readableBytes());
        bytes.readBytes(filling, filled, count);
        filled += count;
        if (filled == filling.length) {
          partIsHere(context);
        }
      }
    } catch (MalformedMessage malformed) {
      end(context);
    } finally {
      bytes.release();
    }
  }

  private void partIsHere(ChannelHandlerContext context) throws MalformedMessage {
    switch (part) {
      case HELLO -> {
        if (ByteBuffer.wrap(head).getLong() == HELLO) {
          read(Part.HEAD, head);
          greeted(context);
        } else {
          end(context);
        }
      }
      case HEAD -> {
        int messageBytes = ByteBuffer.wrap(head).getInt();
        contentBytes = ByteBuffer.wrap(head).getInt(Integer.BYTES);
        if (isWithin(1, MESSAGE_BYTES_MAX, messageBytes)
            && isWithin(0, contentBytesMax, contentBytes)) {
          message = new byte[messageBytes];
          read(Part.MESSAGE, message);
        } else {
          end(context);
        }
      }
      case MESSAGE -> {
        if (contentBytes == 0) {
          frameIsHere(context, NONE);
        } else {
          read(Part.CONTENT, new byte[contentBytes]);
        }
      }
      case CONTENT -> frameIsHere(context, filling);
      case END -> {}
    }
  }

  private void frameIsHere(ChannelHandlerContext context, byte[] content) throws MalformedMessage {
    byte[] of = message;
    message = NONE;
    read(Part.HEAD, head);
    received(context, of, content);
  }

  private void read(Part next, byte[] into) {
    part = next;
    filling = into;
    filled = 0;
  }

  private static boolean isWithin(int minimum, int maximum, int value) {
    return value >= minimum && value <= maximum;
  }

  private void end(ChannelHandlerContext context) {
    read(Part.END, NONE);
    close(context);
  }

  /** The connection broke, which whoever waits hears as its end. */
  @Override
  public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    end(context);
  }
}
