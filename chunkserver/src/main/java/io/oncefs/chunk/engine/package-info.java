/**
 * Runs the cores on single-threaded shards, combines their writes into group commits, and serves
 * reads.
 */
@NullMarked
package io.oncefs.chunk.engine;

import org.jspecify.annotations.NullMarked;
