/**
 * Implements {@code runtime} with real clocks, randomness and threads. No other package may use
 * those directly.
 */
@NullMarked
package io.oncefs.runtime.real;

import org.jspecify.annotations.NullMarked;
