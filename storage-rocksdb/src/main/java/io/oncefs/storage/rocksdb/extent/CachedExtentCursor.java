package io.oncefs.storage.rocksdb.extent;

/** Iterates over cached extents. */
final class CachedExtentCursor implements ExtentCursor {
  private final ChunkExtents extents;
  private int index = -1;

  CachedExtentCursor(ChunkExtents extents) {
    this.extents = extents;
  }

  @Override
  public void seek(long offset) {
    index = extents.floor(offset);
  }

  @Override
  public void next() {
    index++;
  }

  @Override
  public boolean isValid() {
    return index >= 0 && index < extents.count();
  }

  @Override
  public long start() {
    return extents.start(index);
  }

  @Override
  public Extent extent() {
    return extents.get(index);
  }

  /** The cache cannot tell, so the caller must check the rows. */
  @Override
  public boolean isCurrent() {
    return false;
  }
}
