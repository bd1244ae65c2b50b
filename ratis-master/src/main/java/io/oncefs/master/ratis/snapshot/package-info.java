/** Snapshot policy and verification, backups, and starting a new quorum from existing state. */
@NullMarked
package io.oncefs.master.ratis.snapshot;

import org.jspecify.annotations.NullMarked;
