/** Formats counts and suggested commands for messages. */
@NullMarked
package io.oncefs.ops.text;

import org.jspecify.annotations.NullMarked;
