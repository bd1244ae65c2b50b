/**
 * The ordered, typed tables that hold the master's state. Each log entry is applied in one atomic
 * write.
 */
@NullMarked
package io.oncefs.master.tables;

import org.jspecify.annotations.NullMarked;
