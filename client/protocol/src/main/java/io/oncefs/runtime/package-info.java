/**
 * Interfaces to clocks, timers, randomness, threads and fatal faults, which the simulator replaces.
 */
@NullMarked
package io.oncefs.runtime;

import org.jspecify.annotations.NullMarked;
