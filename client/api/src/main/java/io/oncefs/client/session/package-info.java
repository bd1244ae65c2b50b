/**
 * Runs all operations of one client asynchronously on one event loop. The public API blocks on it,
 * and the simulator drives it directly.
 */
@NullMarked
package io.oncefs.client.session;

import org.jspecify.annotations.NullMarked;
