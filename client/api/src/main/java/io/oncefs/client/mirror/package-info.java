/**
 * Copies a directory tree from one cluster to another, and keeps the copy current.
 *
 * <p>The target stores the mirror's state, in the same log entry as the change. So every failure
 * has one recovery: attach again, which fences the earlier session, and read that state.
 *
 * <p>Appends run ahead of the feed, and other bytes wait for it. Appends cause no events, so the
 * mirror polls the files that have an open tail. Bytes of a transaction or of another file may
 * belong to a commit that it has not read yet. It copies them only as a transaction of its own, or
 * after it has applied every earlier event.
 *
 * <p>A replay is idempotent by its offsets. The primary skips what the file has, so a stale process
 * cannot add a byte twice. Each tail carries the number of source truncations that it follows, so
 * that process cannot add bytes from before a truncation either.
 */
@NullMarked
package io.oncefs.client.mirror;

import org.jspecify.annotations.NullMarked;
