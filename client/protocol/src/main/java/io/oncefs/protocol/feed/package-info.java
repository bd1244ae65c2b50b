/** The events of change feeds, and positions in them. */
@NullMarked
package io.oncefs.protocol.feed;

import org.jspecify.annotations.NullMarked;
