/**
 * Maps the streams of the Durable Streams protocol to files.
 *
 * <p>Every request looks its path up. A cached file id would let one gateway acknowledge an append
 * to a stream that another has deleted. So appends over HTTP need a leading master, unlike those of
 * the Java client.
 *
 * <p>A producer closes a stream in two steps. It appends the last body, and then finishes the file.
 * The append records the producer, so a retry only finishes the file. One atomic change would need
 * the masters to write a chunk's writer table.
 */
@NullMarked
package io.oncefs.ops.gateway.stream;

import org.jspecify.annotations.NullMarked;
