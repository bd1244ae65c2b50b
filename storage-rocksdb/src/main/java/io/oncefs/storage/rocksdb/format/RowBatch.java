package io.oncefs.storage.rocksdb.format;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Objects;
import org.rocksdb.WriteBatch;

/**
 * Builds an atomic batch of row changes in RocksDB's format ({@code write_batch.cc}), which the
 * journal stores too. It is built in Java because a native call costs more than encoding a row.
 *
 * <pre>
 * batch  = sequence count *record       8 and 4 octets, little-endian
 * record = %x05 family string string    a row: its key, its value
 *        / %x04 family string           no row of this key
 *        / %x0E family string string    no row from the first key to before the second
 * string = length *octet
 * family, length: 7 bits in each octet, the lowest first; all but the last have the 8th bit set
 * </pre>
 */
public final class RowBatch {
  private static final int COUNT_AT = 8;
  private static final int RECORDS_AT = 12;
  private static final byte DELETE = 4;
  private static final byte PUT = 5;
  private static final byte DELETE_RANGE = 14;
  private static final int FIRST_BYTES = 256;

  /** The most bytes of a record besides its strings: the kind, the family and two lengths. */
  private static final int FRAME_BYTES_MAX = 1 + 5 + 5 + 5;

  private final Map<ColumnFamily, Integer> ids;
  private ByteBuffer bytes;
  private boolean onlyAddsBatches = true;

  /**
   * Creates an empty batch.
   *
   * @param ids the database's ids of the column families
   */
  public RowBatch(Map<ColumnFamily, Integer> ids) {
    this.ids = ids;
    this.bytes = buffer(FIRST_BYTES).position(RECORDS_AT);
  }

  private static ByteBuffer buffer(long capacity) {
    return ByteBuffer.allocate(Math.toIntExact(capacity)).order(ByteOrder.LITTLE_ENDIAN);
  }

  public void put(ColumnFamily family, byte[] key, byte[] value) {
    begin(PUT, family, key.length + value.length);
    string(key);
    string(value);
  }

  /** Adds the {@link Pieces} of payload that begins at this offset of the chunk. */
  public void putPayload(ChunkId chunk, long offset, Slice payload, Scratch scratch) {
    for (int done = 0; done < payload.length(); done += Pieces.BYTES_MAX) {
      int count = Math.min(Pieces.BYTES_MAX, payload.length() - done);
      int from = payload.arrayOffset() + done;
      int crc = Pieces.crc(chunk, offset + done, payload.array(), from, count, scratch);
      begin(PUT, ColumnFamily.PIECES, Keys.PLACE_BYTES + count + Pieces.CRC_BYTES);
      number(Keys.PLACE_BYTES);
      bytes.put(scratch.key.rewind());
      number(count + Pieces.CRC_BYTES);
      bytes.put(payload.array(), from, count).putInt(Integer.reverseBytes(crc));
    }
  }

  /** Returns the most bytes that {@link #putPayload} adds. */
  public static long bytesFor(Slice payload) {
    long pieces = 1L + payload.length() / Pieces.BYTES_MAX;
    return payload.length() + pieces * (FRAME_BYTES_MAX + Keys.PLACE_BYTES + Pieces.CRC_BYTES);
  }

  public void delete(ColumnFamily family, byte[] key) {
    begin(DELETE, family, key.length);
    string(key);
  }

  public void deleteRange(ColumnFamily family, byte[] from, byte[] to) {
    begin(DELETE_RANGE, family, from.length + to.length);
    string(from);
    string(to);
  }

  /** Appends all records of another batch. */
  public void addAll(RowBatch other) {
    int length = other.size() - RECORDS_AT;
    ensureCapacity(length);
    bytes.put(other.bytes.slice(RECORDS_AT, length)).putInt(COUNT_AT, count() + other.count());
    onlyAddsBatches &= other.onlyAddsBatches;
  }

  /** Makes sure that this many more bytes fit. Calling it in advance saves copies. */
  public void ensureCapacity(long more) {
    if (more > bytes.remaining()) {
      bytes = buffer(Math.max(2L * bytes.capacity(), size() + more)).put(bytes.flip());
    }
  }

  private void begin(byte kind, ColumnFamily family, int stringBytes) {
    ensureCapacity((long) FRAME_BYTES_MAX + stringBytes);
    bytes.putInt(COUNT_AT, count() + 1).put(kind);
    number(Objects.requireNonNull(ids.get(family)));
    onlyAddsBatches &= kind == PUT && family == ColumnFamily.BATCHES;
  }

  private void string(byte[] value) {
    number(value.length);
    bytes.put(value);
  }

  private void number(int value) {
    int rest = value;
    while (rest > 0x7f) {
      bytes.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    bytes.put((byte) rest);
  }

  /** Returns the number of records. */
  public int count() {
    return bytes.getInt(COUNT_AT);
  }

  /** Returns the size in bytes. */
  public int size() {
    return bytes.position();
  }

  /** Whether it does nothing but put rows into {@link ColumnFamily#BATCHES}. */
  public boolean onlyAddsBatches() {
    return onlyAddsBatches;
  }

  /** Returns the encoded batch without copying it. */
  public Slice bytes() {
    return Slice.of(bytes.array(), bytes.arrayOffset(), size());
  }

  /** Returns a copy for RocksDB, which the caller must close. */
  public WriteBatch forRocksDb() {
    return new WriteBatch(bytes().toBytes());
  }
}
