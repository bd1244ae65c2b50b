package io.oncefs.storage.rocksdb.journal;

import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.storage.rocksdb.disk.DirectFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One file of the {@link Journal}. It is filled with zeros once and then reused, because a sync
 * that allocates no blocks is much cheaper.
 *
 * <pre>
 * segment = header header *record     each padded to a multiple of 4096 octets
 * header  = magic store number secret first oldest crc
 * record  = number secret sequence length crc content
 * store: 16 octets; magic, number, secret, first, oldest, sequence: 8; length, crc: 4
 * crc: crc32c of all of the header, of all of the record but itself
 * </pre>
 *
 * <p>Each use of the file gets a new {@code number}, so records of an earlier use are never
 * replayed. It also gets a random {@code secret}, so a client cannot craft payload that looks like
 * a record. The two headers are written alternately, so a torn one leaves the previous one. Records
 * start at block boundaries, so none shares a disk block with an acknowledged record.
 */
public final class Segment implements AutoCloseable {
  public static final int BLOCK_BYTES = DirectFile.BLOCK_BYTES;
  static final int RECORDS_AT = 2 * BLOCK_BYTES;
  static final int RECORD_HEADER_BYTES = 32;

  private static final long MAGIC = 0x4F4E43454A4E4C32L;
  private static final int HEADER_BYTES = 60;
  private static final int ZEROS_BYTES = 1 << 20;

  private final Path path;
  private final FileChannel file;

  /**
   * A direct, synchronous channel for records, which saves a system call. It is null if the file
   * system has none.
   */
  private final @Nullable FileChannel direct;

  private final long size;
  private Header header;
  private int slot;
  private long end = RECORDS_AT;

  /**
   * The header of one use of the file.
   *
   * @param store the store that it belongs to
   * @param secret the random number that its records carry
   * @param first the sequence number of its first record
   * @param oldest the oldest segment number that was needed when the header was written
   */
  record Header(Id128 store, long number, long secret, long first, long oldest) {
    static final Header NONE = new Header(new Id128(0, 0), 0, 0, 0, 0);

    private boolean isAfter(Header other) {
      return number > other.number || (number == other.number && oldest > other.oldest);
    }
  }

  private Segment(Path path, FileChannel file, long size, Header header, int slot)
      throws IOException {
    this.path = path;
    this.file = file;
    this.direct = DirectFile.open(path);
    this.size = size;
    this.header = header;
    this.slot = slot;
  }

  /**
   * Creates a file of zeros and syncs it, but not its directory. If that fails, no file is left.
   *
   * @param staging a work buffer
   */
  public static Segment create(Path path, long size, ByteBuffer staging) throws IOException {
    FileChannel file =
        FileChannel.open(
            path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      fillWithZeros(file, size, staging);
      return new Segment(path, file, size, Header.NONE, 0);
    } catch (IOException failed) {
      file.close();
      Files.delete(path);
      throw failed;
    }
  }

  private static void fillWithZeros(FileChannel file, long size, ByteBuffer staging)
      throws IOException {
    ByteBuffer zeros = staging.clear().put(new byte[ZEROS_BYTES]);
    for (long at = 0; at < size; at += ZEROS_BYTES) {
      zeros.clear().limit((int) Math.min(ZEROS_BYTES, size - at));
      writeAll(file, zeros, at);
    }
    file.force(true);
  }

  /**
   * Opens an existing file. It syncs the file first, because a killed process may have left writes
   * in the page cache.
   */
  static Segment open(Path path) throws IOException {
    FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    file.force(false);
    Header first = readHeader(file, 0);
    Header second = readHeader(file, BLOCK_BYTES);
    return second.isAfter(first)
        ? new Segment(path, file, file.size(), second, 1)
        : new Segment(path, file, file.size(), first, 0);
  }

  private static Header readHeader(FileChannel file, long at) throws IOException {
    ByteBuffer bytes = read(file, at, HEADER_BYTES);
    if (bytes.remaining() < HEADER_BYTES || bytes.getLong(0) != MAGIC) {
      return Header.NONE;
    }
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate().limit(HEADER_BYTES - 4));
    return (int) crc.getValue() == bytes.getInt(HEADER_BYTES - 4)
        ? new Header(
            new Id128(bytes.getLong(8), bytes.getLong(16)),
            bytes.getLong(24),
            bytes.getLong(32),
            bytes.getLong(40),
            bytes.getLong(48))
        : Header.NONE;
  }

  /** Starts a new use of the file by writing its header durably. */
  void begin(Header next) throws IOException {
    write(next);
    end = RECORDS_AT;
  }

  /**
   * Records durably that earlier segments are no longer needed. It writes both headers, so that a
   * damaged one cannot expose an older one that names a deleted segment.
   */
  void needOnlyFrom(long oldest) throws IOException {
    Header same =
        new Header(header.store(), header.number(), header.secret(), header.first(), oldest);
    write(same);
    write(same);
  }

  private void write(Header next) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BLOCK_BYTES);
    bytes.putLong(MAGIC).putLong(next.store().high()).putLong(next.store().low());
    bytes.putLong(next.number()).putLong(next.secret());
    bytes.putLong(next.first()).putLong(next.oldest());
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), 0, HEADER_BYTES - 4);
    bytes.putInt((int) crc.getValue()).clear();
    slot = 1 - slot;
    writeAll(file, bytes, headerPosition());
    file.force(false);
    header = next;
  }

  Header header() {
    return header;
  }

  /** Returns the position of the current header. */
  long headerPosition() {
    return (long) slot * BLOCK_BYTES;
  }

  long size() {
    return size;
  }

  Path path() {
    return path;
  }

  /** Returns the space that a record takes, including its header and padding. */
  static long recordBytes(int content) {
    long bytes = RECORD_HEADER_BYTES + (long) content;
    return (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
  }

  boolean hasRoomFor(int content) {
    return recordBytes(content) <= roomBytes();
  }

  long roomBytes() {
    return size - end;
  }

  /**
   * Appends a record durably. It must fit.
   *
   * @param staging a buffer from {@link DirectFile#newStaging}
   */
  void append(long sequence, Slice content, ByteBuffer staging) throws IOException {
    ByteBuffer out = staging.clear();
    out.putLong(header.number()).putLong(header.secret());
    out.putLong(sequence).putInt(content.length());
    CRC32C crc = new CRC32C();
    crc.update(out.duplicate().flip());
    crc.update(content.array(), content.arrayOffset(), content.length());
    out.putInt((int) crc.getValue());
    FileChannel records = direct == null ? file : direct;
    long at = end;
    int done = 0;
    while (done < content.length()) {
      int part = Math.min(out.remaining(), content.length() - done);
      out.put(content.array(), content.arrayOffset() + done, part);
      done += part;
      if (!out.hasRemaining()) {
        at += writeAll(records, out.flip(), at);
        out.clear();
      }
    }
    writeAll(records, DirectFile.padded(out).flip(), at);
    if (direct == null) {
      file.force(false);
    }
    end += recordBytes(content.length());
  }

  /**
   * Returns the segment number in the first record, or 0 if that is not intact. Only record headers
   * are ever written there.
   */
  long firstNumber() throws IOException {
    ByteBuffer start = read(file, RECORDS_AT, RECORD_HEADER_BYTES);
    return readEntry(start, RECORDS_AT) == null ? 0 : start.getLong(0);
  }

  /**
   * Returns the record at this position if it is intact and carries the current number and secret,
   * or else null.
   */
  @Nullable Entry recordAt(long at) throws IOException {
    ByteBuffer start = read(file, at, RECORD_HEADER_BYTES);
    boolean ours =
        start.remaining() == RECORD_HEADER_BYTES
            && start.getLong(0) == header.number()
            && start.getLong(8) == header.secret();
    return ours ? readEntry(start, at) : null;
  }

  private @Nullable Entry readEntry(ByteBuffer start, long at) throws IOException {
    int length = start.remaining() < RECORD_HEADER_BYTES ? -1 : start.getInt(24);
    if (length < 0 || length > size - at - RECORD_HEADER_BYTES) {
      return null;
    }
    byte[] content = new byte[length];
    read(file, at + RECORD_HEADER_BYTES, length).get(content);
    CRC32C crc = new CRC32C();
    crc.update(start.duplicate().limit(RECORD_HEADER_BYTES - 4));
    crc.update(content, 0, content.length);
    return (int) crc.getValue() == start.getInt(28)
        ? new Entry(start.getLong(16), content, at + recordBytes(length))
        : null;
  }

  /** An intact record. */
  static final class Entry {
    private final long sequence;
    private final byte[] content;
    private final long next;

    private Entry(long sequence, byte[] content, long next) {
      this.sequence = sequence;
      this.content = content;
      this.next = next;
    }

    long sequence() {
      return sequence;
    }

    byte[] content() {
      return content;
    }

    /** Returns the position of the next record. */
    long next() {
      return next;
    }
  }

  private static ByteBuffer read(FileChannel file, long at, int count) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    long from = at;
    int got = 0;
    while (bytes.hasRemaining() && got >= 0) {
      got = file.read(bytes, from);
      from += Math.max(0, got);
    }
    return bytes.flip();
  }

  private static int writeAll(FileChannel file, ByteBuffer bytes, long at) throws IOException {
    int written = 0;
    while (bytes.hasRemaining()) {
      written += file.write(bytes, at + written);
    }
    return written;
  }

  @Override
  public void close() throws IOException {
    if (direct != null) {
      direct.close();
    }
    file.close();
  }
}
