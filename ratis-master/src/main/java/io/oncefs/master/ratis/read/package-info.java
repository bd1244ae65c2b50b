/** Linearizable reads with ReadIndex. */
@NullMarked
package io.oncefs.master.ratis.read;

import org.jspecify.annotations.NullMarked;
