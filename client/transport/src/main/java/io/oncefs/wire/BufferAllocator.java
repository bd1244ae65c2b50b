package io.oncefs.wire;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.RecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;

/** Provides the network buffers of gRPC connections. */
public final class BufferAllocator {
  private static final int PAGE_BYTES = 8 << 10;
  private static final int ARENAS = 1;
  private static final long SLAB_BYTES_MIN = 2 << 20;
  private static final long SLAB_BYTES_MAX = 16 << 20;

  /** A slab is at most this part of the direct memory that the process may have. */
  private static final int SLAB_SHARE = 16;

  private static final int READ_BYTES_MIN = 64;
  private static final int READ_BYTES_FIRST = 2 << 10;
  private static final int READ_BYTES_MAX = 512 << 10;

  /** Then other connections of the thread have their turn: after 1 MiB at most. */
  private static final int READS_IN_A_ROW_MAX = 2;

  /**
   * One pool for the process. Netty frees a slab (its "chunk") as soon as it is empty, and the next
   * one has to be mapped and cleared. With gRPC's own slabs of 2 MiB that happens for nearly every
   * message of 1 MiB; a large one holds all that is in flight, and stays.
   */
  public static final ByteBufAllocator POOL =
      pool(PlatformDependent.maxDirectMemory() / SLAB_SHARE);

  private BufferAllocator() {}

  private static ByteBufAllocator pool(long wantedSlabBytes) {
    long slabBytes = Math.max(SLAB_BYTES_MIN, Math.min(SLAB_BYTES_MAX, wantedSlabBytes));
    int order = Long.numberOfTrailingZeros(Long.highestOneBit(slabBytes / PAGE_BYTES));
    return new PooledByteBufAllocator(
        PooledByteBufAllocator.defaultPreferDirect(),
        ARENAS,
        ARENAS,
        PAGE_BYTES,
        order,
        PooledByteBufAllocator.defaultSmallCacheSize(),
        PooledByteBufAllocator.defaultNormalCacheSize(),
        PooledByteBufAllocator.defaultUseCacheForAllThreads());
  }

  /**
   * How much a server takes from a socket at once: as much as has come lately. When a read ends
   * within a frame of HTTP/2, Netty copies all of the next one to join them; so a batch should fit
   * in one read, which by default has 64 KiB.
   */
  public static RecvByteBufAllocator forRequests() {
    return new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_FIRST, READ_BYTES_MAX)
        .maxMessagesPerRead(READS_IN_A_ROW_MAX);
  }
}
