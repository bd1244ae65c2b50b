/**
 * Drives a writer: queues appends, tracks the tail, opens named writers and resolves duplicates.
 */
@NullMarked
package io.oncefs.client.session.write;

import org.jspecify.annotations.NullMarked;
