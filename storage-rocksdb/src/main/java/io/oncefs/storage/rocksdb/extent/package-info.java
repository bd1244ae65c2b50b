/** Chunk files, the extents that index them, and the reading of payload. */
@NullMarked
package io.oncefs.storage.rocksdb.extent;

import org.jspecify.annotations.NullMarked;
