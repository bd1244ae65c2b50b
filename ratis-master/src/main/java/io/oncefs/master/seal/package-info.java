/**
 * Seals chunks. A pure coordinator chooses the end of a chunk from the replicas' replies. Its
 * driver sends the fences, proposes the decision, and notifies the replicas.
 */
@NullMarked
package io.oncefs.master.seal;

import org.jspecify.annotations.NullMarked;
