/**
 * The state machine of one chunk on one server. It takes events and returns ordered effects, and
 * does no I/O.
 */
@NullMarked
package io.oncefs.chunk.core;

import org.jspecify.annotations.NullMarked;
