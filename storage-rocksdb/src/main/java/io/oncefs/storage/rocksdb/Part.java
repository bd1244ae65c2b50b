package io.oncefs.storage.rocksdb;

import io.oncefs.common.Slice;

/**
 * Payload that is stored as one, in a row or an {@link Extent}: at least one byte, which a seal
 * keeps or drops whole.
 *
 * @param offset in its chunk
 */
record Part(long offset, Slice payload) {
  long end() {
    return offset + payload.length();
  }
}
