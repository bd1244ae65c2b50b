package io.oncefs.chunk.tier;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.oncefs.common.Slice;
import java.io.IOException;

/** Compresses frames with Zstandard. */
final class FrameCompression {
  private static final int LEVEL = 3;

  private FrameCompression() {}

  /** Returns the same bytes unless compression makes them shorter. */
  static Slice compress(Slice bytes) throws IOException {
    try {
      byte[] into = new byte[(int) Zstd.compressBound(bytes.length())];
      long length =
          Zstd.compressByteArray(
              into, 0, into.length, bytes.array(), bytes.arrayOffset(), bytes.length(), LEVEL);
      return length > 0 && length < bytes.length() ? Slice.of(into, 0, (int) length) : bytes;
    } catch (LinkageError | ZstdException unusable) {
      throw failure(unusable);
    }
  }

  /**
   * Fills a range of an array. The size that a frame claims for itself is never allocated.
   *
   * @return false unless the frame is valid and has exactly this length
   */
  static boolean decompress(Slice frame, byte[] into, int at, int length) throws IOException {
    try {
      return Zstd.decompressByteArray(
              into, at, length, frame.array(), frame.arrayOffset(), frame.length())
          == length;
    } catch (ZstdException malformed) {
      return false;
    } catch (LinkageError unusable) {
      throw failure(unusable);
    }
  }

  private static IOException failure(Throwable cause) {
    return new IOException("the Zstandard library cannot be used: " + cause, cause);
  }
}
