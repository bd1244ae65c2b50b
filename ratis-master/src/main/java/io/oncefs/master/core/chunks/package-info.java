/**
 * The chunk table: the chunks of each file, the opening of tails, and seal decisions.
 *
 * <p>One log entry moves at most 65,536 extents. A truncate, concat or clone is then atomic without
 * an intermediate state. The limit bounds how long other changes wait. Trims, snapshots and
 * deletions proceed in steps, and have no such limit.
 */
@NullMarked
package io.oncefs.master.core.chunks;

import org.jspecify.annotations.NullMarked;
