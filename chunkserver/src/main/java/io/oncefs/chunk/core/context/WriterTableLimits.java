package io.oncefs.chunk.core.context;

import static io.oncefs.common.Checks.argument;

/**
 * The limits on the memory and lifetime of open chunks and their writer tables.
 *
 * @param bytesMax the budget for all chunks of which a server is the primary
 * @param smallBytes tables up to this size are counted, but never refused
 * @param chunkBytes the memory of an open chunk without its table, on all its servers together
 * @param coldNanos a chunk without appends for this long is closed first when memory is short. It
 *     is also the interval of a primary's memory check.
 * @param idleNanos replaces {@code coldNanos} for a chunk with a small table, unless the budget is
 *     far exceeded
 * @param agedNanos a chunk that has been open for longer is sealed. An open chunk keeps the chunk
 *     id floor from rising, so the servers must keep the fences of all newer chunks.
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
