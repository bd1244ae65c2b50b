/** Commands that start, stop, restart, replace, back up and restore the servers on this machine. */
@NullMarked
package io.oncefs.ops.cli.bootstrap;

import org.jspecify.annotations.NullMarked;
