/**
 * Places and opens new chunks, and finds open chunks that must be sealed.
 *
 * <p>The next chunk is created after the seal is logged. Preparing it earlier saves 2 to 7 ms per
 * chunk, but means replicating a chunk that no master knows. Master format 1 has log entries for
 * that, so masters still apply them.
 */
@NullMarked
package io.oncefs.master.leader.allocation;

import org.jspecify.annotations.NullMarked;
