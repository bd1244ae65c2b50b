/**
 * The RocksDB database: its options, its handles, and the reading of replica rows.
 *
 * <p>Tables are not memory-mapped, because a bad sector would then kill the process instead of
 * failing one read. Small payload is not kept in blob files, which made reads of 64 KiB ten times
 * slower. Ingesting large writes as table files had about half the speed of chunk files, and slowed
 * down as the store grew.
 */
@NullMarked
package io.oncefs.storage.rocksdb.database;

import org.jspecify.annotations.NullMarked;
