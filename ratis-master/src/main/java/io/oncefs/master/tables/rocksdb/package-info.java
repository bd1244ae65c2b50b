/** The production table store, on RocksDB. */
@NullMarked
package io.oncefs.master.tables.rocksdb;

import org.jspecify.annotations.NullMarked;
