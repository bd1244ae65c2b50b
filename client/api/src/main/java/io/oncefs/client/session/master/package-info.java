/** Sends requests to the masters: finds the leader, retries, and confirms linearizable reads. */
@NullMarked
package io.oncefs.client.session.master;

import org.jspecify.annotations.NullMarked;
