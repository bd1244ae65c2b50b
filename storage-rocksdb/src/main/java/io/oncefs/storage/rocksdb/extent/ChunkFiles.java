package io.oncefs.storage.rocksdb.extent;

import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.buffer.BufferedChunk;
import io.oncefs.storage.rocksdb.disk.DirectFile;
import io.oncefs.storage.rocksdb.disk.OpenFileCache;
import io.oncefs.storage.rocksdb.disk.PageCache;
import io.oncefs.storage.rocksdb.disk.StagingBufferPool;
import io.oncefs.storage.rocksdb.disk.StoreProperties;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Manages the chunk files, which hold large and flushed payload. Index rows ({@link Extent}) say
 * which bytes of a file count. The bytes are synced before the journal record that commits those
 * rows, so bytes of an unfinished write are never seen.
 *
 * <p>Each write begins at a block boundary after the existing data, so a torn write cannot touch
 * acknowledged bytes. A chunk has one writer at a time. Different chunks, and all reads, proceed
 * concurrently.
 */
public final class ChunkFiles implements AutoCloseable {
  static final String DIRECTORY = "bulk";
  public static final String SUFFIX = ".bytes";

  private final Path directory;
  private final boolean direct;
  private final OpenFileCache open = new OpenFileCache();
  private final StagingBufferPool stagings = new StagingBufferPool();
  private final PageCache pageCache = new PageCache();
  private final AtomicLong bytes = new AtomicLong();

  private ChunkFiles(Path directory, boolean direct) throws IOException {
    this.directory = directory;
    this.direct = direct;
  }

  /** Gives back the space of what earlier processes wrote and no row names. */
  public static ChunkFiles in(Path store, ExtentRows rows) throws IOException {
    ChunkFiles files = new ChunkFiles(store.resolve(DIRECTORY), DirectFile.isPossibleIn(store));
    if (!Files.exists(files.directory)) {
      Files.createDirectory(files.directory);
      StoreProperties.sync(store);
    }
    // One by one: there may be millions.
    try (DirectoryStream<Path> left = Files.newDirectoryStream(files.directory)) {
      for (Path each : left) {
        files.cutToRows(each, rows);
      }
    } catch (DirectoryIteratorException unreadable) {
      throw unreadable.getCause();
    }
    return files;
  }

  private void cutToRows(Path left, ExtentRows rows) throws IOException {
    bytes.addAndGet(Files.size(left));
    ChunkId chunk = chunkOf(left);
    try {
      cut(chunk, rows.end(chunk));
    } catch (RocksDBException unreadable) {
      throw new IOException("the rows of " + left + " cannot be read", unreadable);
    }
  }

  private Path path(ChunkId chunk) {
    return directory.resolve(HexFormat.of().toHexDigits(chunk.value()) + SUFFIX);
  }

  private static ChunkId chunkOf(Path file) throws IOException {
    String name = String.valueOf(file.getFileName());
    try {
      if (name.endsWith(SUFFIX)) {
        String digits = name.substring(0, name.length() - SUFFIX.length());
        return new ChunkId(Long.parseUnsignedLong(digits, 16));
      }
    } catch (IllegalArgumentException noNumber) {
      throw new IOException(file + " is not a chunk file", noNumber);
    }
    throw new IOException(file + " is not a chunk file");
  }

  /** What all files hold. */
  public long bytes() {
    return bytes.get();
  }

  /** Where the next unit begins in the chunk's file. */
  public long end(ChunkId chunk) throws IOException {
    try {
      return wholeBlocks(Files.size(path(chunk)));
    } catch (NoSuchFileException none) {
      // Only this: a file that cannot be looked at is not an empty one.
      return 0;
    }
  }

  static long wholeBlocks(long count) {
    return (count + DirectFile.BLOCK_BYTES - 1) / DirectFile.BLOCK_BYTES * DirectFile.BLOCK_BYTES;
  }

  /** Writes the parts of each chunk back to back from its file's {@link #end} on, durably. */
  public void write(BulkPayload bulk) throws IOException {
    if (bulk.chunks().isEmpty()) {
      return;
    }
    try (ChunkFileWrites writes = begin()) {
      for (ChunkId chunk : bulk.chunks()) {
        List<ByteBuffer> payloads =
            bulk.partsOf(chunk).stream().map(each -> each.payload().buffer()).toList();
        bytes.addAndGet(writes.append(path(chunk), payloads));
      }
      writes.sync();
    }
  }

  /** To write to files of several chunks. */
  public ChunkFileWrites begin() {
    return new ChunkFileWrites(directory, direct, stagings);
  }

  /** Appends payload of the chunk to its file, which is not durable yet. */
  public Extent append(ChunkFileWrites writes, ChunkId chunk, BufferedChunk.Run run)
      throws IOException {
    Extent extent = Extent.ofPieces(end(chunk), run.checks());
    bytes.addAndGet(writes.append(path(chunk), run.blocks()));
    return extent;
  }

  /**
   * Fills what remains of the buffer with bytes of a chunk's file.
   *
   * @return false if there are not as many, or no such file
   */
  boolean read(ChunkId chunk, long position, ByteBuffer to) throws IOException {
    OpenFileCache.Entry entry = take(chunk);
    if (entry == null) {
      return false;
    }
    try {
      return fill(entry.file(), position, to);
    } finally {
      giveBack(entry);
    }
  }

  /** The same with a file that is open. */
  static boolean fill(FileChannel file, long position, ByteBuffer to) throws IOException {
    long at = position;
    while (to.hasRemaining()) {
      int count = file.read(to, at);
      if (count < 0) {
        return false;
      }
      at += count;
    }
    return true;
  }

  /** The chunk's file, to be given back; null if there is none. */
  OpenFileCache.@Nullable Entry take(ChunkId chunk) throws IOException {
    return open.take(chunk, this::path);
  }

  void giveBack(OpenFileCache.Entry entry) throws IOException {
    open.giveBack(entry);
  }

  PageCache pageCache() {
    return pageCache;
  }

  /** Gives back the space behind this position of the chunk's file, or the file if it is 0. */
  public void cut(ChunkId chunk, long position) throws IOException {
    Path path = path(chunk);
    long keep = wholeBlocks(position);
    long there = Files.exists(path) ? Files.size(path) : 0;
    if (keep == 0) {
      // In this order: a read in between must not leave the file that is going open for later ones.
      Files.deleteIfExists(path);
      open.forget(chunk);
      bytes.addAndGet(-there);
    } else if (there > keep) {
      try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
        file.truncate(keep);
      }
      bytes.addAndGet(keep - there);
    }
  }

  @Override
  public void close() {
    open.close();
    pageCache.close();
  }
}
