/** The entry point of the {@code oncefs} command, its list of subcommands and its help. */
@NullMarked
package io.oncefs.ops.cli;

import org.jspecify.annotations.NullMarked;
