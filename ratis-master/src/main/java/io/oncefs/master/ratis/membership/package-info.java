/** The members of the Raft group, changes to them, and their election timing. */
@NullMarked
package io.oncefs.master.ratis.membership;

import org.jspecify.annotations.NullMarked;
