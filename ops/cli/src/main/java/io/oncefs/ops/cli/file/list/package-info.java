/** Commands that list and describe files, such as {@code ls}, {@code stat} and {@code find}. */
@NullMarked
package io.oncefs.ops.cli.file.list;

import org.jspecify.annotations.NullMarked;
