/**
 * Snapshots of directory trees. They are unrelated to the Raft snapshots of the masters.
 *
 * <p>Snapshots live at ordinary paths. A reserved name such as {@code .snapshot} could collide with
 * existing files, and every lookup would need a special case. The cost is one copied row for each
 * file and extent.
 */
@NullMarked
package io.oncefs.master.core.snapshots;

import org.jspecify.annotations.NullMarked;
