/** Snapshots of directory trees. They are unrelated to the Raft snapshots of the masters. */
@NullMarked
package io.oncefs.master.core.snapshots;

import org.jspecify.annotations.NullMarked;
