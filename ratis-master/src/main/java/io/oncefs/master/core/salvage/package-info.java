/**
 * Gives the chunks that only lost masters knew of back to their files, or to files in {@code
 * /lost+found}.
 */
@NullMarked
package io.oncefs.master.core.salvage;

import org.jspecify.annotations.NullMarked;
