package io.oncefs.master.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.model.row.FileRow;
import java.util.List;

/**
 * Caches the entries of recently listed directories, so that a polled directory is not scanned each
 * time. Thread-safe.
 *
 * <p>The cache needs no invalidation. Adding or removing an entry of a directory in the tree writes
 * the directory's row, and a written row is decoded into a new object. So the identical row object
 * implies the same entries. An equal row does not, because two changes can have the same timestamp.
 */
public final class ListingCache {
  /** The most ids in all cached pages together. Each takes about 30 bytes of heap. */
  private static final int IDS_MAX = 200_000;

  /** The overhead of a page, for its key and the directory's row, measured in ids. */
  private static final int PAGE_IDS = 50;

  private record PageKey(FileId directory, String startAfter, int max) {}

  private record CachedPage(FileRow directory, List<FileId> ids) {}

  private final Cache<PageKey, CachedPage> pages =
      Caffeine.newBuilder()
          .maximumWeight(IDS_MAX)
          .weigher((PageKey key, CachedPage page) -> PAGE_IDS + page.ids().size())
          .executor(Runnable::run)
          .build();

  /**
   * Returns the same as {@link FileTree#children}.
   *
   * @param directory the row object that a path lookup in this tree has returned
   */
  @SuppressWarnings("ReferenceEquality")
  public List<FileRow> children(FileTree tree, FileRow directory, String startAfter, int max) {
    PageKey key = new PageKey(directory.id(), startAfter, max);
    CachedPage page = pages.getIfPresent(key);
    if (page == null || page.directory() != directory) {
      page = new CachedPage(directory, tree.childIds(directory.id(), startAfter, max));
      pages.put(key, page);
    }
    return tree.allExisting(page.ids());
  }
}
