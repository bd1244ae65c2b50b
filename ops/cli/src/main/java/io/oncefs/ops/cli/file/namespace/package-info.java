/** Commands that create, rename, delete and restore files and directories. */
@NullMarked
package io.oncefs.ops.cli.file.namespace;

import org.jspecify.annotations.NullMarked;
