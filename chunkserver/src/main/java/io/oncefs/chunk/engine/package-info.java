/**
 * Runs the cores on single-threaded shards, combines their writes into group commits, and serves
 * reads.
 *
 * <p>A shard builds the next group commit while the disk writes the current one. Only durable state
 * is ever reported.
 *
 * <p>Commits are not delayed to build larger batches, which gains nothing unless clients and
 * servers share processors. They do not run on the network threads, where a sync would delay votes
 * and heartbeats.
 */
@NullMarked
package io.oncefs.chunk.engine;

import org.jspecify.annotations.NullMarked;
