/**
 * Implements {@code runtime} with real clocks, randomness and threads. No other package may use
 * those directly.
 *
 * <p>A sleeping event loop can run one small task on the caller's thread, because waking it costs
 * more than the task. Network threads never wait for a disk, and application threads never run a
 * loop.
 *
 * <p>Loops sleep instead of polling, which would help only on loopback and keep a processor busy.
 */
@NullMarked
package io.oncefs.runtime.real;

import org.jspecify.annotations.NullMarked;
