/**
 * Sends requests to the masters: finds the leader, retries, and confirms linearizable reads.
 *
 * <p>A client that reads one request at a time asks the followers itself, in parallel with the
 * read. It accepts the leader's answer only if a majority is in no later term. That saves a round
 * trip, and needs no clock. Alternated 15 times in one process on a busy machine, it made {@code
 * stat} 1.16 times as fast (quartiles 1.06 to 1.34).
 */
@NullMarked
package io.oncefs.client.session.master;

import org.jspecify.annotations.NullMarked;
