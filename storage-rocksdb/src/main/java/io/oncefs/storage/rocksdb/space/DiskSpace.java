package io.oncefs.storage.rocksdb.space;

import io.oncefs.chunk.store.ChunkStore.Usage;
import io.oncefs.chunk.store.StoreFailed;
import io.oncefs.chunk.store.StoreFull;
import io.oncefs.chunk.store.StoreSettings;
import io.oncefs.storage.rocksdb.buffer.WriteBuffer;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.database.DatabaseOptions;
import io.oncefs.storage.rocksdb.extent.ChunkFiles;
import io.oncefs.storage.rocksdb.journal.CommitPipeline;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.RocksDBException;

/**
 * Sees to it that a write finds room before it begins, because one that runs out of it half way
 * stops the process. What is in the journal needs its size twice: there, and in a table before that
 * part of the journal is free again.
 */
public final class DiskSpace {

  /** Of an exact count every so many bytes written: in between it is added up. */
  private static final long RECOUNT_BYTES = 4 << 20;

  /** Of the reserve, so much is kept as a file at most. */
  private static final long BALLAST_BYTES_MAX = 128 << 20;

  /** With so much free, a few small units are written before the disk is asked again. */
  private static final long PLENTY_BYTES = 1 << 30;

  static final int UNASKED_UNITS_MAX = 32;
  private static final long UNASKED_UNIT_BYTES_MAX = 64 << 10;

  private final Database database;
  private final CommitPipeline commits;
  private final ChunkFiles files;
  private final WriteBuffer kept;
  private final Ballast ballast;
  private final FileStore disk;
  private final StoreSettings settings;
  private final long unflushedBytesMax;
  private final AtomicLong countedBytes = new AtomicLong();
  private final AtomicLong sinceCountBytes = new AtomicLong(RECOUNT_BYTES);
  private final AtomicInteger unaskedUnitsLeft = new AtomicInteger();
  private volatile boolean compacting;

  /** For the store in this directory. */
  public DiskSpace(
      OpenedDatabase opened,
      ChunkFiles files,
      WriteBuffer kept,
      Path directory,
      StoreSettings settings,
      DatabaseOptions tuning)
      throws IOException {
    this.database = opened.database();
    this.commits = opened.commits();
    this.files = files;
    this.kept = kept;
    this.ballast = new Ballast(directory, Math.min(settings.reserveBytes() / 4, BALLAST_BYTES_MAX));
    this.unflushedBytesMax = 2 * tuning.writeBuffersBytes() + tuning.keptPayloadBytes();
    this.disk = Files.getFileStore(directory);
    this.settings = settings;
  }

  /** Claims room for a unit: for what goes into the journal, and for what goes into files. */
  public void claim(long loggedBytes, long bulkBytes) throws StoreFull, StoreFailed {
    long needed = 2 * loggedBytes + bulkBytes;
    boolean fits =
        (bulkBytes == 0 && letsPassUnasked(loggedBytes)) || needed <= askDisk() - unflushedBytesMax;
    if (!fits || needed > capacityFree()) {
      claimExactly(needed);
    }
    sinceCountBytes.addAndGet(loggedBytes + bulkBytes);
  }

  /**
   * To ask the disk is a system call for each append. Should others have filled it since, such a
   * unit is like one that came just before they did: it overwrites blocks that are there.
   */
  private boolean letsPassUnasked(long loggedBytes) {
    return loggedBytes <= UNASKED_UNIT_BYTES_MAX
        && commits.journalRoomBytes() >= 4 * UNASKED_UNIT_BYTES_MAX
        && unaskedUnitsLeft.getAndDecrement() > 0;
  }

  /**
   * Sees to it that what must be stored can be, even if others have filled the disk: a fence goes
   * into a file of the journal that is there already, and the tables that will be written sooner or
   * later into what the ballast gives up. To be called only before something is written.
   */
  public void ensureReserved() throws StoreFailed {
    try {
      ballast.makeRoom();
    } catch (IOException failed) {
      throw new StoreFailed("cannot release the ballast file", failed);
    }
  }

  /**
   * Whether tables may be merged to bring space back, which takes some first: of the reserve, that
   * is. Appends leave it alone; others may have taken it.
   */
  boolean hasRoomToMerge() throws StoreFailed {
    try {
      return disk.getUsableSpace() >= settings.reserveBytes() / 2;
    } catch (IOException unreadable) {
      throw new StoreFailed("the free space of the disk cannot be read", unreadable);
    }
  }

  /** Makes more of the ballast, if the disk has room again. */
  private void growBallast() throws StoreFailed {
    try {
      if (ballast.missingBytes() > 0
          && disk.getUsableSpace() - settings.reserveBytes() > 2 * ballast.missingBytes()) {
        ballast.grow();
      }
    } catch (IOException failed) {
      throw new StoreFailed("cannot maintain the ballast file", failed);
    }
  }

  /** Near the end it is worth the time to count. */
  private void claimExactly(long needed) throws StoreFull, StoreFailed {
    recount();
    long free = Math.min(diskFree(), capacityFree());
    if (needed > free) {
      throw new StoreFull(
          "no room for a write of "
              + needed
              + " bytes: "
              + Math.max(0, free)
              + " are free beyond the reserve of "
              + settings.reserveBytes(),
          null);
    }
  }

  /**
   * Has RocksDB compact tables by itself from now on, if there is room: for a while that takes as
   * much as is in them, which a start on a full disk has not got.
   */
  public void enableCompaction() throws StoreFailed {
    try {
      if (!compacting && hasRoomToMerge()) {
        database.rocks().enableAutoCompaction(database.families());
        compacting = true;
      }
    } catch (RocksDBException failed) {
      throw new StoreFailed("tables cannot be compacted", failed);
    }
  }

  public Usage usage(long chunks) throws StoreFailed {
    growBallast();
    enableCompaction();
    recount();
    try {
      long capacity = disk.getTotalSpace();
      if (settings.capacityBytes() > 0) {
        capacity = Math.min(capacity, settings.capacityBytes());
      }
      long free = Math.max(0, Math.min(diskFree(), capacityFree()));
      return new Usage(capacity, free, countedBytes.get(), chunks);
    } catch (IOException unreadable) {
      throw new StoreFailed("the size of the disk cannot be read", unreadable);
    }
  }

  private long diskFree() throws StoreFailed {
    return askDisk() - unflushed();
  }

  /** What appends may take of it; with plenty, the next few need not ask. */
  private long askDisk() throws StoreFailed {
    try {
      long usable = disk.getUsableSpace() + ballast.bytes() - settings.reserveBytes();
      unaskedUnitsLeft.set(usable - unflushedBytesMax >= PLENTY_BYTES ? UNASKED_UNITS_MAX : 0);
      return usable;
    } catch (IOException unreadable) {
      throw new StoreFailed("the free space of the disk cannot be read", unreadable);
    }
  }

  private long capacityFree() throws StoreFailed {
    if (settings.capacityBytes() == 0) {
      return Long.MAX_VALUE;
    }
    if (sinceCountBytes.get() >= RECOUNT_BYTES) {
      recount();
    }
    return settings.capacityBytes()
        - settings.reserveBytes()
        - commits.journalBytes()
        - countedBytes.get()
        - sinceCountBytes.get();
  }

  /** What is in the journal and in memory and will need room in tables or files. */
  private long unflushed() throws StoreFailed {
    return sum("rocksdb.size-all-mem-tables") + kept.bytes();
  }

  private void recount() throws StoreFailed {
    sinceCountBytes.set(0);
    countedBytes.set(
        sum("rocksdb.total-sst-files-size")
            + sum("rocksdb.total-blob-file-size")
            + files.bytes()
            + unflushed());
  }

  private long sum(String property) throws StoreFailed {
    try {
      return database.rocks().getAggregatedLongProperty(property);
    } catch (RocksDBException unreadable) {
      throw new StoreFailed("RocksDB does not say " + property, unreadable);
    }
  }
}
