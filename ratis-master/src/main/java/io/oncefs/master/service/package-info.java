/**
 * The master's request handlers. {@link io.oncefs.master.service.MasterNode} is the entry point.
 *
 * <p>The leading master stores the content of a small file. A client that did so would need
 * reserved chunk ids and tokens for them, and the masters would have to believe its report of the
 * replicas. The price is that the leader sends each byte once to every replica, so the limit is 256
 * KiB. Small files do not share chunks: a token opens a whole chunk, and one file would keep all
 * its space.
 */
@NullMarked
package io.oncefs.master.service;

import org.jspecify.annotations.NullMarked;
