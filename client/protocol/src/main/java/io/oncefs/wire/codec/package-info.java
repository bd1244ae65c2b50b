/** Converts protocol messages to and from Protobuf, and validates what arrives. */
@NullMarked
package io.oncefs.wire.codec;

import org.jspecify.annotations.NullMarked;
