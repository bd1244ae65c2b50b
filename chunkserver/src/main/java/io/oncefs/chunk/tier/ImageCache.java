package io.oncefs.chunk.tier;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.ImageFooter;
import io.oncefs.protocol.tier.ImageFooter.Section;
import io.oncefs.protocol.tier.ImageId;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the footers and the checked sections of images that were read recently. Threads that need
 * the same section share one download. Thread-safe.
 */
final class ImageCache {
  private static final int ENTRY_BYTES = 256;

  /** A bound for the heap of one page's index, which has up to 64 ranges. */
  private static final int PAGE_INDEX_BYTES = 3_000;

  private final Cache<ImageLocation, ImageFooter> footers;
  private final Cache<Key, Slice> sections;

  private record Key(ImageId image, Section section) {}

  ImageCache(long bytes) {
    this.footers =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(bytes / 4)
            .weigher(
                (ImageLocation key, ImageFooter footer) ->
                    ENTRY_BYTES + PAGE_INDEX_BYTES * footer.pages().size())
            .build();
    this.sections =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(bytes - bytes / 4)
            .weigher((Key key, Slice section) -> ENTRY_BYTES + section.length())
            .build();
  }

  ImageFooter footer(ImageLocation image, Callable<ImageFooter> download) throws IOException {
    return get(footers, image, download);
  }

  Slice section(ImageLocation image, Section section, Callable<Slice> download) throws IOException {
    return get(sections, new Key(image.id(), section), download);
  }

  /**
   * Returns bytes from an offset of the chunk, at most to the end of their block. Returns null
   * unless that block is here.
   */
  @Nullable Slice payload(ImageLocation image, long offset, int max) {
    ImageFooter footer = footers.getIfPresent(image);
    if (footer == null || offset >= footer.sealedAt().length()) {
      return null;
    }
    Section block = footer.blockAt(offset);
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
