package io.oncefs.storage.rocksdb.extent;

import io.oncefs.protocol.FileRun;
import io.oncefs.storage.rocksdb.disk.OpenFileCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;

/**
 * A range of a chunk file. The file stays open until the range is released, even if the chunk is
 * deleted.
 */
record PinnedFileRun(
    ChunkFiles files, OpenFileCache.Entry entry, long position, int length, int crc32c)
    implements FileRun {
  @Override
  public FileChannel file() {
    return entry.file();
  }

  @Override
  public void close() {
    try {
      files.giveBack(entry);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
