/**
 * Commands that read the content of files: {@code cat}, {@code head}, {@code tail} and {@code
 * checksum}.
 */
@NullMarked
package io.oncefs.ops.cli.file.read;

import org.jspecify.annotations.NullMarked;
