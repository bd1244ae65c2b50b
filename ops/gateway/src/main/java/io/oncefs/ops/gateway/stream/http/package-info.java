/** Serves the Durable Streams protocol on Jetty. */
@NullMarked
package io.oncefs.ops.gateway.stream.http;

import org.jspecify.annotations.NullMarked;
