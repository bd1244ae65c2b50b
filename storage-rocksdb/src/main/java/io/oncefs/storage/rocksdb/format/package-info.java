/** The encoding of keys and rows. */
@NullMarked
package io.oncefs.storage.rocksdb.format;

import org.jspecify.annotations.NullMarked;
