/** The chunk table: the chunks of each file, the opening of tails, and seal decisions. */
@NullMarked
package io.oncefs.master.core.chunks;

import org.jspecify.annotations.NullMarked;
