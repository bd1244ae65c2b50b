package io.oncefs.master.tables;

import java.nio.file.Path;

/**
 * Adds a bounded cache of decoded rows to an engine. The cache always reflects the last entry, so
 * an older view reads the engine.
 */
public final class CachedStore implements ByteStore {
  private final ByteStore engine;
  private final RowCache cache;

  /**
   * @param bytes the approximate heap limit of the cache
   */
  public CachedStore(ByteStore engine, long bytes) {
    this.engine = engine;
    this.cache = new RowCache(bytes);
  }

  @Override
  public AppliedPosition applied() {
    return engine.applied();
  }

  @Override
  public ByteWrite begin() {
    return new CachedWrite(engine.begin(), cache);
  }

  @Override
  public ByteView view() {
    long before = cache.version();
    ByteView view = engine.view();
    return new CachedView(view, cache, cache.isCurrent(before) ? before : RowCache.NONE);
  }

  @Override
  public void checkpoint(Path directory) {
    engine.checkpoint(directory);
  }

  @Override
  public void verify() {
    engine.verify();
  }

  @Override
  public void restore(Path checkpoint) {
    cache.replaceAll(() -> engine.restore(checkpoint));
  }

  @Override
  public void close() {
    engine.close();
  }
}
