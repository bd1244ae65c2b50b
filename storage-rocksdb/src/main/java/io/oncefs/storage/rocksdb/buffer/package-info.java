/** The write buffer, which holds small payload from its commit until it is flushed. */
@NullMarked
package io.oncefs.storage.rocksdb.buffer;

import org.jspecify.annotations.NullMarked;
