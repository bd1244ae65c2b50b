/**
 * What both ends of a connection share: network threads, deadlines, framing and message batching.
 */
@NullMarked
package io.oncefs.wire;

import org.jspecify.annotations.NullMarked;
