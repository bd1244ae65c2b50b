/** The background work of the leading master. */
@NullMarked
package io.oncefs.master.leader;

import org.jspecify.annotations.NullMarked;
