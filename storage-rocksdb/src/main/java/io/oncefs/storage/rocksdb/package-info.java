/**
 * The default chunk store: a write-ahead log, RocksDB for the index and small payload, and one file
 * for each chunk.
 *
 * <p>{@code RocksChunkStore} implements the SPI. It encodes a write unit with {@code UnitEncoder},
 * and {@code PayloadFlusher} empties the write buffer in the background.
 */
@NullMarked
package io.oncefs.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
