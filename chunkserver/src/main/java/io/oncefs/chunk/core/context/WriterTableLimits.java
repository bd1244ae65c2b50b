package io.oncefs.chunk.core.context;

import static io.oncefs.common.Checks.argument;

/**
 * The limits on the memory and lifetime of open chunks and their writer tables.
 *
 * @param bytesMax those of all chunks that a server leads together
 * @param smallBytes tables up to this size are counted, and never refused
 * @param chunkBytes what an open chunk takes besides, on all its servers together
 * @param coldNanos a chunk to which nobody has appended for so long is given up first; a primary
 *     looks as often whether its own has to go
 * @param idleNanos the same for one with a small table, as long as there is not far too much
 * @param agedNanos a chunk that has been open for longer ends: as long as it is, masters and
 *     chunkservers have to remember what has become of every one that began after it
 */
public record WriterTableLimits(
    long bytesMax,
    long smallBytes,
    long chunkBytes,
    long coldNanos,
    long idleNanos,
    long agedNanos) {
  public static final WriterTableLimits DEFAULT =
      new WriterTableLimits(
          96L << 20,
          256L << 10,
          6L << 10,
          10_000_000_000L,
          3_600_000_000_000L,
          86_400_000_000_000L);

  public WriterTableLimits {
    argument(
        0 <= chunkBytes && chunkBytes <= smallBytes, "%s and %s bytes", chunkBytes, smallBytes);
    argument(coldNanos > 0, "cold after %s ns", coldNanos);
    argument(idleNanos >= coldNanos, "idle after %s ns, cold after %s", idleNanos, coldNanos);
    argument(agedNanos >= idleNanos, "aged after %s ns, idle after %s", agedNanos, idleNanos);
    argument(bytesMax >= smallBytes, "%s bytes is too little for the writer tables", bytesMax);
  }

  public WriterTableLimits withBytesMax(long bytes) {
    return new WriterTableLimits(bytes, smallBytes, chunkBytes, coldNanos, idleNanos, agedNanos);
  }
}
