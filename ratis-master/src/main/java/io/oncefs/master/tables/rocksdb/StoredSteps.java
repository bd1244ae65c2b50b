package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.AppliedPosition;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Detects lost entries. Each write adds its advance of the index to the row {@code 00 "steps"},
 * which RocksDB sums up. The sum matches the position unless entries in the middle are missing.
 * RocksDB alone would not notice that, because it treats the truncation of any log or of its
 * manifest as a torn end, even if later files continue.
 */
final class StoredSteps {
  static final byte[] KEY = "\0steps".getBytes(StandardCharsets.US_ASCII);

  /** The name of RocksDB's merge operator. */
  static final String SUM = "uint64add";

  private StoredSteps() {}

  static byte[] between(AppliedPosition from, AppliedPosition to) {
    return ByteBuffer.allocate(Long.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(to.index() - from.index())
        .array();
  }
}
