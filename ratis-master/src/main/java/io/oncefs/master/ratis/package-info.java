/**
 * The command log on Apache Ratis.
 *
 * <p>A killed leader is replaced at once. When a majority of followers cannot connect to it, the
 * one with the longest log starts an election. Timeouts still handle a leader that is paused or cut
 * off.
 *
 * <p>The follower that a commit does not need gets entries in batches, every 10 ms under load. A
 * majority still syncs each entry.
 */
@NullMarked
package io.oncefs.master.ratis;

import org.jspecify.annotations.NullMarked;
