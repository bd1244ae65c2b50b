/** The options and path operands that the file commands in the subpackages share. */
@NullMarked
package io.oncefs.ops.cli.file;

import org.jspecify.annotations.NullMarked;
