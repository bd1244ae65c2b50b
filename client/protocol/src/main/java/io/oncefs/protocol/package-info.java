/**
 * The messages between processes as plain records, and the interfaces that carry them. {@code
 * wire.codec} converts them to Protobuf.
 */
@NullMarked
package io.oncefs.protocol;

import org.jspecify.annotations.NullMarked;
