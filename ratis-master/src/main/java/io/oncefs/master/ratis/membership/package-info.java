/**
 * The members of the Raft group, changes to them, and their election timing.
 *
 * <p>A master that lost its state returns under a new id. A voter that forgot its log could undo a
 * commit. The new master votes only after it has caught up. Only one voter changes at a time,
 * because Ratis can leave joint consensus early after an election. A master that lost only its vote
 * file keeps its id, and continues 2<sup>32</sup> terms later.
 *
 * <p>Shorter election timeouts would depose leaders that are only slow.
 */
@NullMarked
package io.oncefs.master.ratis.membership;

import org.jspecify.annotations.NullMarked;
