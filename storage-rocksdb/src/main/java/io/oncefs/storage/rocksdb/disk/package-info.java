/** Files in the store's directory, direct I/O, and the classification of disk errors. */
@NullMarked
package io.oncefs.storage.rocksdb.disk;

import org.jspecify.annotations.NullMarked;
