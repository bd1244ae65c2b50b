/**
 * The production table store, on RocksDB.
 *
 * <p>Decoded rows are cached. The cache is versioned with the applied index, so a read never mixes
 * two states.
 *
 * <p>Tables are checked for damage. RocksDB can open a database that lacks entries, so each entry
 * adds to a sum that must match the applied index. Snapshots are read completely before they are
 * sent or restored.
 */
@NullMarked
package io.oncefs.master.tables.rocksdb;

import org.jspecify.annotations.NullMarked;
