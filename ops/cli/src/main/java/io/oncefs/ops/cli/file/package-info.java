/** Commands for files and directories, such as {@code ls}, {@code cat} and {@code put}. */
@NullMarked
package io.oncefs.ops.cli.file;

import org.jspecify.annotations.NullMarked;
