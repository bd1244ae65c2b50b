/** Commands that change the content or the properties of existing files. */
@NullMarked
package io.oncefs.ops.cli.file.edit;

import org.jspecify.annotations.NullMarked;
