/** Derives the health of a cluster from its state: the problems, and the commands that fix them. */
@NullMarked
package io.oncefs.ops.http.health;

import org.jspecify.annotations.NullMarked;
