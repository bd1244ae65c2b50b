/** Disk space: the reserve, the ballast, reclaiming space, and opening a store on a full disk. */
@NullMarked
package io.oncefs.storage.rocksdb.space;

import org.jspecify.annotations.NullMarked;
