package io.oncefs.ops.cli.file.read;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;

/** Finds where the last lines of a file begin, by reading backwards from its end. */
final class LastLines {
  private static final int BLOCK_BYTES = 64 << 10;

  private LastLines() {}

  /**
   * Returns the offset at which the last {@code lines} lines begin, or {@code first} if there are
   * fewer. Text after the last newline counts as a line.
   */
  static long startOffset(SeekableByteChannel channel, long first, long length, long lines)
      throws IOException {
    if (lines == 0) {
      return length;
    }
    long left = lines;
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    for (long end = length; end > first; ) {
      long start = Math.max(first, end - BLOCK_BYTES);
      int count = fill(channel.position(start), block.clear().limit((int) (end - start)));
      for (int i = count - 1; i >= 0; i--) {
        long after = start + i + 1;
        if (block.get(i) == '\n' && after < length && --left == 0) {
          return after;
        }
      }
      end = start;
    }
    return first;
  }

  private static int fill(SeekableByteChannel channel, ByteBuffer block) throws IOException {
    while (block.hasRemaining()) {
      if (channel.read(block) < 0) {
        break;
      }
    }
    return block.position();
  }
}
