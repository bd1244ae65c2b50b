package io.oncefs.storage.rocksdb.format;

import java.util.Arrays;
import java.util.zip.CRC32C;

/** Reads and validates a row that {@link RowWriter} wrote. */
public final class RowReader {
  private static final int CRC_BYTES = 4;

  private final byte[] bytes;
  private final int end;
  private int at;

  /**
   * Checks the key, the checksum and the version.
   *
   * @param version the only version that is accepted
   */
  public RowReader(byte[] key, byte[] row, int version) throws CorruptRow {
    this.bytes = row;
    this.end = row.length - CRC_BYTES;
    check(end >= 1, "a row of " + row.length + " bytes");
    CRC32C crc = new CRC32C();
    crc.update(key, 0, key.length);
    crc.update(row, 0, end);
    at = end;
    int stored = (bits32(0) << 16) | bits32(2);
    check(stored == (int) crc.getValue(), "the row does not match its checksum");
    at = 0;
    int written = octet();
    check(written == version, "row version " + written + ", this release knows " + version);
  }

  int octet() throws CorruptRow {
    need(1);
    return bytes[at++] & 0xFF;
  }

  public int fixed32() throws CorruptRow {
    need(4);
    int value = (bits32(0) << 16) | bits32(2);
    at += 4;
    return value;
  }

  private int bits32(int plus) {
    return ((bytes[at + plus] & 0xFF) << 8) | (bytes[at + plus + 1] & 0xFF);
  }

  long fixed64() throws CorruptRow {
    long high = fixed32();
    return (high << 32) | (fixed32() & 0xFFFFFFFFL);
  }

  public long number() throws CorruptRow {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int octet = octet();
      value |= (octet & 0x7FL) << shift;
      if (octet < 0x80) {
        return value;
      }
    }
    throw new CorruptRow("a number of more than 64 bits");
  }

  long signed() throws CorruptRow {
    long coded = number();
    return (coded >>> 1) ^ -(coded & 1);
  }

  /**
   * Reads a count of items that take at least one byte each, so it cannot exceed the remaining
   * bytes.
   */
  int count() throws CorruptRow {
    long value = number();
    check(value >= 0 && value <= end - at, "a count of " + value);
    return (int) value;
  }

  public int int31() throws CorruptRow {
    long value = number();
    check(value >= 0 && value <= Integer.MAX_VALUE, "a size of " + value);
    return (int) value;
  }

  byte[] text() throws CorruptRow {
    int length = count();
    at += length;
    return Arrays.copyOfRange(bytes, at - length, at);
  }

  public void done() throws CorruptRow {
    check(at == end, (end - at) + " bytes too many");
  }

  public static void check(boolean condition, String message) throws CorruptRow {
    if (!condition) {
      throw new CorruptRow(message);
    }
  }

  private void need(int more) throws CorruptRow {
    check(more <= end - at, "the row ends too early");
  }
}
