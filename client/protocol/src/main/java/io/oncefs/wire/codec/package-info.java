/**
 * Converts protocol messages to and from Protobuf, and validates what arrives.
 *
 * <p>Every message is a Java record, and a Protobuf message only on the wire. That lets the
 * simulator replace the network, at the cost of a codec. Consecutive records are sent as runs, and
 * listings as columns, to save allocations. A new encoding must be negotiated in the stream
 * headers, so that old peers keep getting the old one.
 */
@NullMarked
package io.oncefs.wire.codec;

import org.jspecify.annotations.NullMarked;
