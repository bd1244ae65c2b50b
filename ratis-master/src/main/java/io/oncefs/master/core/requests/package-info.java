/**
 * Deduplicates requests. It stores the result of each change, so that a retry gets the same reply
 * and is not applied again.
 */
@NullMarked
package io.oncefs.master.core.requests;

import org.jspecify.annotations.NullMarked;
