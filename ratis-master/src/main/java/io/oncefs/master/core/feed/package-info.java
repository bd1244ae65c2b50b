/** Records the changes to directory trees as events, and reads them. */
@NullMarked
package io.oncefs.master.core.feed;

import org.jspecify.annotations.NullMarked;
