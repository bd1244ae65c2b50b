package io.oncefs.storage.rocksdb.buffer;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.storage.rocksdb.format.Keys;
import io.oncefs.storage.rocksdb.format.PayloadPart;
import io.oncefs.storage.rocksdb.format.Pieces;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * One chunk's contiguous payload in the {@link WriteBuffer}. It also knows the row boundaries, in
 * the journal and, for {@link #spill spilled} payload, in RocksDB.
 */
public final class BufferedChunk {
  private static final int BLOCK_BYTES = BlockPool.BLOCK_BYTES;

  /** More at a time would hold up readers, and take the memory twice. */
  private static final long SPILL_BYTES_MAX = 1 << 20;

  private final ChunkId chunk;
  private final BlockPool pool;
  private final List<ByteBuffer> blocks = new ArrayList<>();

  /** Of each full block, as {@link Pieces#crc} has it: computed of the bytes that came. */
  private final List<Integer> checks = new ArrayList<>();

  /** Of the block that is not full. */
  private final CRC32C crc = new CRC32C();

  /** Where the rows begin that have bytes from {@link #offset} on. The first may begin before. */
  private long[] rows = new long[16];

  private int rowCount;
  private long offset;
  private long end;

  /** What comes before this byte is in RocksDB, too. */
  private long spilledTo;

  /** Something follows that is not kept: nothing can be added. */
  private boolean closed;

  BufferedChunk(ChunkId chunk, long offset, BlockPool pool) {
    this.chunk = chunk;
    this.pool = pool;
    this.offset = offset;
    this.end = offset;
    this.spilledTo = offset;
  }

  /**
   * Full blocks, to be gathered.
   *
   * @param offset of their first byte in the chunk
   * @param rowsFrom the first row that has any of their bytes
   * @param rowsTo the first row that has bytes behind them
   */
  public record Run(
      long offset, long rowsFrom, long rowsTo, List<ByteBuffer> blocks, List<Integer> checks) {
    public int length() {
      return blocks.size() * BLOCK_BYTES;
    }
  }

  synchronized boolean isEmpty() {
    return blocks.isEmpty();
  }

  /** False if it does not follow, or there is no memory for it. */
  synchronized boolean add(long at, Slice payload) {
    int wanted = (int) ((end - offset + payload.length() + BLOCK_BYTES - 1) / BLOCK_BYTES);
    if (closed || at != end || !pool.take(wanted - blocks.size(), blocks)) {
      closed = true;
      return false;
    }
    for (int done = 0; done < payload.length(); done += Pieces.BYTES_MAX) {
      addRow(at + done);
    }
    for (int done = 0; done < payload.length(); ) {
      int filled = (int) ((end - offset) % BLOCK_BYTES);
      if (filled == 0) {
        crc.reset();
        crc.update(Keys.place(chunk, end));
      }
      int count = Math.min(BLOCK_BYTES - filled, payload.length() - done);
      int from = payload.arrayOffset() + done;
      blocks.get((int) ((end - offset) / BLOCK_BYTES)).put(filled, payload.array(), from, count);
      crc.update(payload.array(), from, count);
      end += count;
      done += count;
      if (filled + count == BLOCK_BYTES) {
        checks.add((int) crc.getValue());
      }
    }
    return true;
  }

  private void addRow(long start) {
    if (rowCount == rows.length) {
      rows = Arrays.copyOf(rows, 2 * rowCount);
    }
    rows[rowCount++] = start;
  }

  /**
   * Copies what it has from a byte on.
   *
   * @return how many bytes
   */
  public synchronized int read(long from, byte[] to, int at, int max) {
    if (from < offset || from >= end) {
      return 0;
    }
    int count = (int) Math.min(max, end - from);
    copy(from, to, at, count);
    return count;
  }

  private void copy(long from, byte[] to, int at, int count) {
    for (int done = 0; done < count; ) {
      long place = from + done - offset;
      int inBlock = (int) (place % BLOCK_BYTES);
      int part = Math.min(count - done, BLOCK_BYTES - inBlock);
      blocks.get((int) (place / BLOCK_BYTES)).get(inBlock, to, at + done, part);
      done += part;
    }
  }

  /** How many full blocks end before this byte of the chunk. */
  public synchronized int fullBefore(long limit) {
    return (int) Math.min(checks.size(), Math.max(0, limit - offset) / BLOCK_BYTES);
  }

  /** The oldest blocks; they stay here until they have {@link #moved}. */
  public synchronized Run run(int count) {
    long to = offset + (long) count * BLOCK_BYTES;
    return new Run(
        offset,
        rows[0],
        to == end ? end : rows[rowOf(to)],
        List.copyOf(blocks.subList(0, count)),
        List.copyOf(checks.subList(0, count)));
  }

  /** The last row that begins at this byte or before. */
  private int rowOf(long place) {
    int found = Arrays.binarySearch(rows, 0, rowCount, place);
    return found >= 0 ? found : -found - 2;
  }

  /** These blocks lie in the chunk's file, and readers find them there. */
  public synchronized void moved(Run run) {
    long to = run.offset + run.length();
    int gone = to == end ? rowCount : rowOf(to);
    System.arraycopy(rows, gone, rows, 0, rowCount - gone);
    rowCount -= gone;
    offset = to;
    spilledTo = Math.max(spilledTo, to);
    checks.subList(0, run.blocks.size()).clear();
    List<ByteBuffer> free = blocks.subList(0, run.blocks.size());
    pool.giveBack(free);
    free.clear();
  }

  /** Where it ends now. */
  public synchronized long end() {
    return end;
  }

  /**
   * Gives some of what RocksDB does not have yet, up to this byte, in the rows it came in.
   *
   * @return the byte before which RocksDB will have all, to be told to {@link #spilled} when it
   *     does
   */
  public synchronized long spill(long to, Consumer<PayloadPart> sink) {
    long done = spilledTo;
    long limit = Math.min(Math.min(to, end), spilledTo + SPILL_BYTES_MAX);
    for (int i = done < limit ? rowOf(done) : rowCount; i < rowCount && done < limit; i++) {
      long from = Math.max(rows[i], offset);
      done = endOfRow(i);
      sink.accept(new PayloadPart(from, copyOf(from, done)));
    }
    return done;
  }

  /** How many of its bytes RocksDB does not have. */
  public synchronized long unspilledBytes() {
    return end - spilledTo;
  }

  /**
   * A copy of what RocksDB does not have: what is committed in one part, the rest in the rows it
   * came in, because a seal may cut between any of them.
   *
   * @param committed bytes of the chunk
   */
  public synchronized List<PayloadPart> unspilled(long committed) {
    List<PayloadPart> parts = new ArrayList<>();
    for (long from = spilledTo; from < end; ) {
      long to = from < committed ? Math.min(committed, end) : endOfRow(rowOf(from));
      parts.add(new PayloadPart(from, copyOf(from, to)));
      from = to;
    }
    return parts;
  }

  private long endOfRow(int row) {
    return row + 1 < rowCount ? rows[row + 1] : end;
  }

  private Slice copyOf(long from, long to) {
    byte[] bytes = new byte[(int) (to - from)];
    copy(from, bytes, 0, bytes.length);
    return Slice.of(bytes);
  }

  /** RocksDB has all before this byte. */
  public synchronized void spilled(long to) {
    spilledTo = Math.max(spilledTo, to);
  }

  /** The chunk has lost all from this byte on, and does not grow again. */
  public synchronized void cut(long at) {
    if (at < end) {
      end = Math.max(at, offset);
      spilledTo = Math.min(spilledTo, end);
      int full = (int) ((end - offset) / BLOCK_BYTES);
      checks.subList(Math.min(full, checks.size()), checks.size()).clear();
      while (rowCount > 0 && rows[rowCount - 1] >= end) {
        rowCount--;
      }
    }
    closed = true;
  }

  /** Gives its memory back, if RocksDB has all of it. */
  synchronized boolean release() {
    if (spilledTo < end) {
      return false;
    }
    drop();
    return true;
  }

  /** Gives its memory back: nobody wants it any more. */
  synchronized void drop() {
    pool.giveBack(blocks);
    blocks.clear();
    checks.clear();
    rowCount = 0;
    offset = end;
    spilledTo = end;
    closed = true;
  }

  /** Whether it came in so many small rows that they take more memory than the bytes. */
  public synchronized boolean isScattered() {
    return (long) rowCount * Long.BYTES > (long) blocks.size() * BLOCK_BYTES;
  }

  public synchronized boolean isClosed() {
    return closed;
  }
}
