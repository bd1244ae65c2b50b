package io.oncefs.chunk.tier;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.ImageFooter.Section;
import io.oncefs.protocol.tier.ImageId;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the indexes and the checked sections of images that were read recently. Threads that need
 * the same section share one download. Thread-safe.
 */
final class ImageCache {
  private static final int ENTRY_BYTES = 256;

  /** A bound for the heap of one page's index, which has up to 64 ranges. */
  private static final int PAGE_INDEX_BYTES = 3_000;

  private static final int FRAME_INDEX_BYTES = 32;

  private final Cache<ImageLocation, ImageIndex> indexes;
  private final Cache<Key, Slice> sections;

  private record Key(ImageId image, Section section) {}

  ImageCache(long bytes) {
    this.indexes =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(bytes / 4)
            .weigher((ImageLocation key, ImageIndex index) -> weightOf(index))
            .build();
    this.sections =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(bytes - bytes / 4)
            .weigher((Key key, Slice section) -> ENTRY_BYTES + section.length())
            .build();
  }

  private static int weightOf(ImageIndex index) {
    FrameReader frames = index.frames();
    return ENTRY_BYTES
        + PAGE_INDEX_BYTES * index.footer().pages().size()
        + (frames == null
            ? 0
            : 4 * ENTRY_BYTES + FRAME_INDEX_BYTES * frames.index().lengths().size());
  }

  ImageIndex index(ImageLocation image, Callable<ImageIndex> download) throws IOException {
    return get(indexes, image, download);
  }

  /**
   * Drops the index of an image. A repeated upload replaces an object with one that has another
   * data key.
   */
  void forget(ImageLocation image) {
    indexes.invalidate(image);
  }

  Slice section(ImageLocation image, Section section, Callable<Slice> download) throws IOException {
    return get(sections, new Key(image.id(), section), download);
  }

  /**
   * Returns bytes from an offset of the chunk, at most to the end of their block. Returns null
   * unless that block is here, and so is its key.
   */
  @Nullable Slice payload(ImageLocation image, long offset, int max) {
    ImageIndex index = indexes.getIfPresent(image);
    FrameReader frames = index == null ? null : index.frames();
    if (index == null
        || offset >= index.footer().sealedAt().length()
        || (frames != null && !frames.isUnlocked())) {
      return null;
    }
    Section block = index.footer().blockAt(offset);
    Slice bytes = sections.getIfPresent(new Key(image.id(), block));
    return bytes == null ? null : block.part(bytes, offset, max);
  }

  boolean has(ImageLocation image, Section section) {
    return sections.asMap().containsKey(new Key(image.id(), section));
  }

  private static <K, V> V get(Cache<K, V> cache, K key, Callable<V> download) throws IOException {
    try {
      return cache.get(key, download);
    } catch (ExecutionException | UncheckedExecutionException failed) {
      Throwables.throwIfInstanceOf(
          Objects.requireNonNullElse(failed.getCause(), failed), IOException.class);
      throw new IllegalStateException("a download of " + key + " failed unexpectedly", failed);
    }
  }
}
