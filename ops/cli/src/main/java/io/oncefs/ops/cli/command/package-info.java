/** Support for all commands: exit codes, error reports, output formats and the terminal. */
@NullMarked
package io.oncefs.ops.cli.command;

import org.jspecify.annotations.NullMarked;
