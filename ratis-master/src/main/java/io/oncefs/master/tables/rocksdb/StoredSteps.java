package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.AppliedPosition;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * The steps from one position to the next, as a row that RocksDB adds up: key {@code 00 "steps"}.
 * Their sum is the position, unless entries in the middle are missing. RocksDB itself would not
 * tell: it takes a cut in any of its logs, or in its manifest, for the end that a crash has torn,
 * also if later files go on.
 */
final class StoredSteps {
  static final byte[] KEY = "\0steps".getBytes(StandardCharsets.US_ASCII);

  /** Of RocksDB's merge operator. */
  static final String SUM = "uint64add";

  private StoredSteps() {}

  static byte[] between(AppliedPosition from, AppliedPosition to) {
    return ByteBuffer.allocate(Long.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(to.index() - from.index())
        .array();
  }
}
