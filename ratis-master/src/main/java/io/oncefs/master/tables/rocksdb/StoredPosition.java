package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.AppliedPosition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Stores the applied position as a row. The key is {@code 00 "applied"}, and the value is the term
 * and the index, eight bytes each.
 */
final class StoredPosition {
  static final byte[] KEY = "\0applied".getBytes(StandardCharsets.US_ASCII);

  private StoredPosition() {}

  static byte[] encode(AppliedPosition position) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(position.term())
        .putLong(position.index())
        .array();
  }

  static AppliedPosition decode(byte @Nullable [] stored) {
    if (stored == null) {
      return AppliedPosition.NOTHING;
    }
    var in = ByteBuffer.wrap(stored);
    return new AppliedPosition(in.getLong(), in.getLong());
  }
}
