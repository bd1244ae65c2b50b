package io.oncefs.master.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.model.FileRow;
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
  /** Of all pages together; some 30 bytes of heap for each. */
  private static final int IDS_MAX = 200_000;

  /** What a page weighs beside its ids, in ids: names and the directory's row. */
  private static final int PAGE_IDS = 50;

  private record Asked(FileId directory, String startAfter, int max) {}

  private record Found(FileRow directory, List<FileId> ids) {}

  private final Cache<Asked, Found> pages =
      Caffeine.newBuilder()
          .maximumWeight(IDS_MAX)
          .weigher((Asked asked, Found found) -> PAGE_IDS + found.ids().size())
          .executor(Runnable::run)
          .build();

  /**
   * What {@link FileTree#children} says.
   *
   * @param directory as a path in this tree has led to it
   */
  @SuppressWarnings("ReferenceEquality")
  public List<FileRow> of(FileTree tree, FileRow directory, String startAfter, int max) {
    Asked asked = new Asked(directory.id(), startAfter, max);
    Found found = pages.getIfPresent(asked);
    if (found == null || found.directory() != directory) {
      found = new Found(directory, tree.childIds(directory.id(), startAfter, max));
      pages.put(asked, found);
    }
    return tree.allExisting(found.ids());
  }
}
