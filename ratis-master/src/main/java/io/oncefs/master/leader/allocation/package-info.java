/** Places and opens new chunks, and finds open chunks that must be sealed. */
@NullMarked
package io.oncefs.master.leader.allocation;

import org.jspecify.annotations.NullMarked;
