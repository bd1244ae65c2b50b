package io.oncefs.storage.rocksdb.format;

import io.oncefs.common.Slice;

/**
 * A run of at least one payload byte that is stored in one row or extent. A seal keeps or drops it
 * as a whole.
 *
 * @param offset in its chunk
 */
public record PayloadPart(long offset, Slice payload) {
  public long end() {
    return offset + payload.length();
  }
}
