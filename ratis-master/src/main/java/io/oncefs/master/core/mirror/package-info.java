/** Applies the steps of mirrors on their target cluster. */
@NullMarked
package io.oncefs.master.core.mirror;

import org.jspecify.annotations.NullMarked;
