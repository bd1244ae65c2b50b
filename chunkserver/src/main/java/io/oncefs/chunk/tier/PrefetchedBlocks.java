package io.oncefs.chunk.tier;

import io.oncefs.common.Slice;
import io.oncefs.protocol.tier.ImageFooter.Section;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Downloads blocks of images before they are read, and keeps each until its first read. When it is
 * full, it declines further blocks. Evicting one instead would make many readers download
 * everything twice. The blocks are not checked here. Thread-safe.
 */
final class PrefetchedBlocks {
  /** A block that has not been read for this long counts as abandoned once its room is needed. */
  private static final long KEPT_NANOS = 5_000_000_000L;

  private static final int ENTRY_BYTES = 256;

  private final Clock clock;
  private final long bytesMax;

  /** The oldest comes first. This and the next field are guarded by the monitor. */
  private final Map<Key, Block> blocks = new LinkedHashMap<>();

  private long bytes;

  private record Key(ImageId image, long offset, int length) {}

  /**
   * @param bytes completes with an empty slice if the download fails
   */
  private record Block(Key key, long sinceNanos, CompletableFuture<Slice> bytes) {}

  /** Downloads a range of the image, as {@link BucketClient#getBlocks} does. */
  interface Source {
    void get(long offset, int length, int blockBytes, BucketClient.BlockReceiver receiver)
        throws IOException;
  }

  PrefetchedBlocks(Clock clock, long bytesMax) {
    this.clock = clock;
    this.bytesMax = bytesMax;
  }

  /**
   * Downloads the first run of these consecutive blocks that is missing, as far as there is room.
   * It blocks.
   *
   * @param cached says whether a block is in memory elsewhere
   */
  void download(ImageId image, List<Section> wanted, Predicate<Section> cached, Source source)
      throws IOException {
    Map<Long, Block> claimed = claim(image, wanted, cached);
    if (claimed.isEmpty()) {
      return;
    }
    Key first = claimed.values().iterator().next().key();
    int length = claimed.values().stream().mapToInt(each -> each.key().length()).sum();
    try {
      source.get(
          first.offset(),
          length,
          first.length(),
          (offset, arrived) -> {
            Block block = claimed.get(offset);
            if (block != null && arrived.length() == block.key().length()) {
              block.bytes().complete(arrived);
            }
          });
    } finally {
      claimed.values().stream()
          .filter(each -> each.bytes().complete(Slice.EMPTY))
          .forEach(this::remove);
    }
  }

  /** Returns the blocks that the caller must download, by offset. */
  private synchronized Map<Long, Block> claim(
      ImageId image, List<Section> wanted, Predicate<Section> cached) {
    dropAbandoned(wanted.stream().mapToLong(each -> ENTRY_BYTES + (long) each.length()).sum());
    Map<Long, Block> claimed = new LinkedHashMap<>();
    for (Section each : wanted) {
      Key key = new Key(image, each.offset(), each.length());
      boolean missing = !blocks.containsKey(key) && !cached.test(each);
      if (missing && bytes + cost(key) <= bytesMax) {
        Block block = new Block(key, clock.nanos(), new CompletableFuture<>());
        blocks.put(key, block);
        bytes += cost(key);
        claimed.put(key.offset(), block);
      } else if (missing || !claimed.isEmpty()) {
        break;
      }
    }
    return claimed;
  }

  private void dropAbandoned(long neededBytes) {
    for (Iterator<Block> each = blocks.values().iterator(); each.hasNext(); ) {
      Block block = each.next();
      if (bytes + neededBytes <= bytesMax || clock.nanos() - block.sinceNanos() < KEPT_NANOS) {
        return;
      }
      if (block.bytes().isDone()) {
        each.remove();
        bytes -= cost(block.key());
      }
    }
  }

  /** Removes a block, and waits for its download. Returns null if the caller must download it. */
  @Nullable Slice take(ImageId image, long offset, int length) {
    Block block;
    synchronized (this) {
      block = blocks.get(new Key(image, offset, length));
    }
    if (block == null) {
      return null;
    }
    Slice arrived = block.bytes().join();
    remove(block);
    return arrived.length() == 0 ? null : arrived;
  }

  private synchronized void remove(Block block) {
    if (blocks.remove(block.key(), block)) {
      bytes -= cost(block.key());
    }
  }

  private static long cost(Key key) {
    return ENTRY_BYTES + (long) key.length();
  }
}
