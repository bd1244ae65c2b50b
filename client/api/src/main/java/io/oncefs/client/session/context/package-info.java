/**
 * The state that a client's readers and writers share, and the calls that both make about an open
 * chunk.
 */
@NullMarked
package io.oncefs.client.session.context;

import org.jspecify.annotations.NullMarked;
