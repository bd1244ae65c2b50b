/**
 * Shared parts of the state machine: keys, counters, and uniform access to rows in a table or a
 * view.
 */
@NullMarked
package io.oncefs.master.core.rows;

import org.jspecify.annotations.NullMarked;
