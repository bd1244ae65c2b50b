/** The commands that manage and read change feeds. */
@NullMarked
package io.oncefs.ops.cli.feed;

import org.jspecify.annotations.NullMarked;
