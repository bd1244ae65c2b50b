package io.oncefs.wire.server;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.stream.ChunkedInput;
import io.oncefs.protocol.FileRun;
import java.io.EOFException;
import java.io.IOException;

/**
 * Reads a file range for a connection with TLS, which the kernel cannot encrypt. It reads only what
 * the socket can take, in pieces that stay in the processor's cache until they are encrypted.
 */
final class FileRunInput implements ChunkedInput<ByteBuf> {
  private static final int PIECE_BYTES = 128 << 10;

  private final FileRun bytes;
  private int done;
  private boolean closed;

  FileRunInput(FileRun bytes) {
    this.bytes = bytes;
  }

  @Override
  public ByteBuf readChunk(ByteBufAllocator allocator) throws IOException {
    int wanted = Math.min(PIECE_BYTES, bytes.length() - done);
    ByteBuf piece = allocator.directBuffer(wanted);
    try {
      if (piece.writeBytes(bytes.file(), bytes.position() + done, wanted) < 0) {
        throw new EOFException("a chunk file is too short");
      }
      done += piece.readableBytes();
      return piece.retain();
    } finally {
      piece.release();
    }
  }

  @Override
  @SuppressWarnings("deprecation") // The interface still requires it.
  public ByteBuf readChunk(ChannelHandlerContext context) throws IOException {
    return readChunk(context.alloc());
  }

  @Override
  public boolean isEndOfInput() {
    return done == bytes.length();
  }

  @Override
  public long length() {
    return bytes.length();
  }

  @Override
  public long progress() {
    return done;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      bytes.close();
    }
  }
}
