package io.oncefs.storage.rocksdb;

import java.nio.charset.StandardCharsets;

/** The column families of a store's database; {@link Keys} says what is in each. */
enum Family {
  META("default"),
  REPLICAS("replicas"),
  BATCHES("batches"),
  PIECES("bytes"),
  BULK("bulk");

  private final String stored;

  Family(String stored) {
    this.stored = stored;
  }

  /** What RocksDB calls it. */
  byte[] storedName() {
    return stored.getBytes(StandardCharsets.UTF_8);
  }
}
