/** The commands of the masters' log, and their parts. */
@NullMarked
package io.oncefs.master.model.command;

import org.jspecify.annotations.NullMarked;
