/** The RocksDB database: its options, its handles, and the reading of replica rows. */
@NullMarked
package io.oncefs.storage.rocksdb.database;

import org.jspecify.annotations.NullMarked;
