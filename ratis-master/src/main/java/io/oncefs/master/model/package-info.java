/** The value types that the master's commands, results and rows share. */
@NullMarked
package io.oncefs.master.model;

import org.jspecify.annotations.NullMarked;
