/** Ships a growing local log exactly once, for {@code append --follow}. */
@NullMarked
package io.oncefs.ops.cli.file.follow;

import org.jspecify.annotations.NullMarked;
