package io.oncefs.storage.rocksdb.format;

import io.oncefs.common.Slice;

/**
 * Payload that is stored as one, in a row or an {@code Extent}: at least one byte, which a seal
 * keeps or drops whole.
 *
 * @param offset in its chunk
 */
public record PayloadPart(long offset, Slice payload) {
  public long end() {
    return offset + payload.length();
  }
}
