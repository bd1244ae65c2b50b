/** Maps the streams of the Durable Streams protocol to files. */
@NullMarked
package io.oncefs.ops.gateway.stream;

import org.jspecify.annotations.NullMarked;
