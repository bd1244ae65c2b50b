package io.oncefs.ops.history;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** Streams a file, and computes the CRC32C of each prefix that a read has observed. */
final class PrefixSums extends FilterInputStream {
  private final List<Long> lengths;
  private final Map<Long, Integer> sums = new HashMap<>();
  private final CRC32C crc = new CRC32C();
  private long position;
  private int next;

  /** Prepares a checksum for the length of each read. */
  PrefixSums(InputStream content, List<Observation> reads) {
    super(content);
    this.lengths = reads.stream().map(Observation::length).distinct().sorted().toList();
    recordSumIfDue();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count = super.read(bytes, offset, length);
    int at = offset;
    int left = count;
    while (left > 0) {
      long untilNextPrefix = next < lengths.size() ? lengths.get(next) - position : left;
      int step = (int) Math.min(left, untilNextPrefix);
      crc.update(bytes, at, step);
      position += step;
      at += step;
      left -= step;
      recordSumIfDue();
    }
    return count;
  }

  private void recordSumIfDue() {
    if (next < lengths.size() && lengths.get(next) == position) {
      sums.put(position, (int) crc.getValue());
      next++;
    }
  }

  /** Reads the rest of the file, so that every prefix has its checksum. */
  void drain() throws IOException {
    byte[] rest = new byte[1 << 16];
    int count = read(rest, 0, rest.length);
    while (count >= 0) {
      count = read(rest, 0, rest.length);
    }
  }

  /** Returns the number of bytes read so far. */
  long length() {
    return position;
  }

  /** Returns whether the file begins with what this read saw. */
  boolean matches(Observation read) {
    Integer sum = sums.get(read.length());
    return sum != null && sum == read.crc32c();
  }
}
