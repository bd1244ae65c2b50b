/**
 * Finds the chunks that only the lost masters knew of after a metadata restore, and has them
 * adopted.
 */
@NullMarked
package io.oncefs.master.leader.salvage;

import org.jspecify.annotations.NullMarked;
