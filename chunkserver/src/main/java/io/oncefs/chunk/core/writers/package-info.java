/**
 * The writer table in memory: the state that detects duplicate appends.
 *
 * <p>Ages may be too low, never too high. Forgetting a writer too early could duplicate a record.
 * Time that no server measured, such as the time between two tails, does not count.
 *
 * <p>Large tables get time as long as there is progress. A new tail normally has two seconds to
 * store its table. A replica that is still assembling a large one says so, and the primary waits up
 * to a minute.
 *
 * <p>Memory is freed by sealing. When {@code oncefs.chunkserver.writer-table-bytes} runs short,
 * idle tails are sealed, largest tables first. A chunk is also sealed after a day, because old
 * fences and decisions are kept until all earlier chunks are sealed.
 */
@NullMarked
package io.oncefs.chunk.core.writers;

import org.jspecify.annotations.NullMarked;
