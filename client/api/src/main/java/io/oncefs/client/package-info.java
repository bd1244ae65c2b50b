/**
 * The OnceFS client library: files and directories, exactly-once append, and reading. Start at
 * {@link io.oncefs.client.OnceFs}.
 *
 * <p>The API of this package uses only JDK types. Arguments must not be null. Lengths and offsets
 * are in bytes.
 *
 * <h2>Terms</h2>
 *
 * <dl>
 *   <dt>Record
 *   <dd>The bytes of one append. A record is written completely or not at all.
 *   <dt>Chunk
 *   <dd>A replicated part of a file. Records go to the last chunk until it is <em>sealed</em>,
 *       which fixes its length.
 *   <dt>Writer
 *   <dd>The identity under which records are deduplicated. A <em>named</em> writer outlives its
 *       process. An <em>anonymous</em> writer has a random id and belongs to one appender.
 *   <dt>Sequence
 *   <dd>The number of a record among those of its writer in one file.
 *   <dt>Epoch
 *   <dd>A number that rises each time a named writer is opened. Appenders with an older epoch are
 *       <em>fenced</em>: their records are refused.
 * </dl>
 */
@NullMarked
package io.oncefs.client;

import org.jspecify.annotations.NullMarked;
