/**
 * The default chunk store: a write-ahead log, RocksDB for the index and small payload, and one file
 * for each chunk.
 */
@NullMarked
package io.oncefs.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
