package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.AppliedPosition;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * The steps from one position to the next, as a row that RocksDB adds up: key {@code 00 "steps"}.
 * The last position says nothing of what is before it. RocksDB takes the end of any of its logs,
 * and of its manifest, for one that a crash has torn, also if later files go on from there: then
 * the steps do not reach the position.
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
