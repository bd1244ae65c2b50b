/** Submits commands to Ratis in batches, and translates its failures. */
@NullMarked
package io.oncefs.master.ratis.submit;

import org.jspecify.annotations.NullMarked;
