package io.oncefs.storage.rocksdb.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenFileCacheTest {
  private static final ChunkId CHUNK = new ChunkId(1);

  @TempDir Path directory;
  private final OpenFileCache files = new OpenFileCache();

  @AfterEach
  void close() {
    files.close();
  }

  private Path path(ChunkId chunk) {
    return directory.resolve(chunk.toString());
  }

  private OpenFileCache.Entry take() throws IOException {
    OpenFileCache.Entry entry = files.take(CHUNK, this::path);
    assertTrue(entry != null && entry.file().isOpen());
    return entry;
  }

  @Test
  void aFileStaysOpenBetweenReads() throws Exception {
    assertNull(files.take(CHUNK, this::path));
    Files.createFile(path(CHUNK));
    OpenFileCache.Entry first = take();
    files.giveBack(first);
    assertTrue(first.file().isOpen());
    assertSame(first, take());
  }

  @Test
  void anInvalidatedFileStaysOpenForItsReaders() throws Exception {
    Files.createFile(path(CHUNK));
    OpenFileCache.Entry before = take();
    files.invalidate(CHUNK);
    assertNotSame(before, take());
    assertTrue(before.file().isOpen());
    files.giveBack(before);
    assertFalse(before.file().isOpen());
  }

  /** A file that is opened during an invalidation may be the one that is being deleted. */
  @Test
  void aFileInvalidatedWhileOpeningIsNotCached() throws Exception {
    Files.createFile(path(CHUNK));
    OpenFileCache.Entry stale =
        files.take(
            CHUNK,
            chunk -> {
              invalidate(chunk);
              return path(chunk);
            });
    assertTrue(stale != null && stale.file().isOpen());
    assertNotSame(stale, take());
    files.giveBack(stale);
    assertFalse(stale.file().isOpen());
  }

  private void invalidate(ChunkId chunk) {
    try {
      files.invalidate(chunk);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Test
  void twoConcurrentOpensBothSucceed() throws Exception {
    Files.writeString(path(CHUNK), "ab");
    OpenFileCache.Entry[] other = new OpenFileCache.Entry[1];
    OpenFileCache.Entry one =
        files.take(
            CHUNK,
            chunk -> {
              other[0] = open();
              return path(chunk);
            });
    assertTrue(one != null && one.file().isOpen());
    assertEquals(2, other[0].file().size());
    files.giveBack(other[0]);
    assertFalse(other[0].file().isOpen());
    files.giveBack(one);
    assertSame(one, take());
  }

  private OpenFileCache.Entry open() {
    try {
      return take();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
