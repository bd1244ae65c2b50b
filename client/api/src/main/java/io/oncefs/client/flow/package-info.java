/** Backpressure and ordered completion for appenders. */
@NullMarked
package io.oncefs.client.flow;

import org.jspecify.annotations.NullMarked;
