/**
 * The storage service provider interface (SPI) of a chunkserver. A storage engine implements {@link
 * io.oncefs.chunk.store.ChunkStoreProvider} and {@link io.oncefs.chunk.store.ChunkStore}.
 *
 * <h2>Terms</h2>
 *
 * <dl>
 *   <dt>Replica
 *   <dd>One store's copy of a chunk: a sequence of batches.
 *   <dt>Batch, LSN
 *   <dd>A batch is a group of records, and its log sequence number (LSN) is its index in the chunk.
 *       Batch 0 holds the chunk's <em>description</em> and the file's writer table.
 *   <dt>Position
 *   <dd>A boundary between batches: the number of batches before it, their payload bytes and their
 *       digest.
 *   <dt>Prepared, committed
 *   <dd>A batch is prepared once this store holds it, and committed once every replica does. This
 *       is distinct from {@link io.oncefs.chunk.store.ChunkStore#commit}, which makes changes
 *       durable in one store.
 *   <dt>Fence
 *   <dd>Stops a replica from accepting batches. Fencing an unknown chunk leaves a replica without a
 *       description.
 *   <dt>Seal
 *   <dd>Fixes the final position of a replica.
 * </dl>
 */
@NullMarked
package io.oncefs.chunk.store;

import org.jspecify.annotations.NullMarked;
