/**
 * Reads and tails files: chunk locations, replica choice, read-ahead and hedged reads.
 *
 * <p>A read is a request, not a stream. The reader controls the flow, so a slow reader holds no
 * server memory, and it can change replicas at any time. Request sizes adapt to the link. Below 32
 * KB/s, raise {@code oncefs.client.read-timeout}. A read that is unusually slow is also sent to a
 * second replica.
 */
@NullMarked
package io.oncefs.client.session.read;

import org.jspecify.annotations.NullMarked;
