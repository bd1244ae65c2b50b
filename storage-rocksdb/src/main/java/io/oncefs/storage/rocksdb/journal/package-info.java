/** The write-ahead log and its recovery. */
@NullMarked
package io.oncefs.storage.rocksdb.journal;

import org.jspecify.annotations.NullMarked;
