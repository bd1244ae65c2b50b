/** Expires the trash and removes the rows of deleted files. */
@NullMarked
package io.oncefs.master.leader.gc;

import org.jspecify.annotations.NullMarked;
