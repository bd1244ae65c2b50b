/** The commands that run, list and reset named consumers. */
@NullMarked
package io.oncefs.ops.cli.consume;

import org.jspecify.annotations.NullMarked;
