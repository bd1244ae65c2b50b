/** Commands that format a server's directory or run a server in the foreground. */
@NullMarked
package io.oncefs.ops.cli.daemon;

import org.jspecify.annotations.NullMarked;
