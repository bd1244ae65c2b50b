/**
 * Appends numbered records, and checks a history of appends and reads against the resulting file.
 */
@NullMarked
package io.oncefs.ops.history;

import org.jspecify.annotations.NullMarked;
