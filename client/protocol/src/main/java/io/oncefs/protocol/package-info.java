/**
 * The messages between processes as plain records. {@code wire.codec} converts them to Protobuf.
 */
@NullMarked
package io.oncefs.protocol;

import org.jspecify.annotations.NullMarked;
