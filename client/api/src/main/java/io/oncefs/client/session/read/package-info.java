/** Reads and tails files: chunk locations, replica choice, read-ahead and hedged reads. */
@NullMarked
package io.oncefs.client.session.read;

import org.jspecify.annotations.NullMarked;
