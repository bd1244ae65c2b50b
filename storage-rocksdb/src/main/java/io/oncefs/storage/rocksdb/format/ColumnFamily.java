package io.oncefs.storage.rocksdb.format;

import java.nio.charset.StandardCharsets;

/** The column families of a store's database. {@link Keys} describes their contents. */
public enum ColumnFamily {
  META("default"),
  REPLICAS("replicas"),
  BATCHES("batches"),
  PIECES("bytes"),
  BULK("bulk");

  private final String stored;

  ColumnFamily(String stored) {
    this.stored = stored;
  }

  /** Returns the family's name in RocksDB. */
  public byte[] storedName() {
    return stored.getBytes(StandardCharsets.UTF_8);
  }
}
