/**
 * Snapshot policy and verification, backups, and starting a new quorum from existing state.
 *
 * <p>A restore starts a new Raft group. Former masters that return cannot join it. The whole log of
 * the survivor is applied, because an entry may have been committed without its knowledge.
 *
 * <p>Ids continue from a floor that follows the clock. The lost masters may have issued ids that
 * the restored state lacks. Chunks in that gap may hold acknowledged data, so they are fenced but
 * never deleted.
 *
 * <p>Restored replica locations are not trusted. Pending deletions are cancelled, and nothing is
 * dropped until the chunkservers have reported. Unknown intact replicas are adopted, and differing
 * ones are kept. A chunk that was open in the backup may have been sealed or moved since, so its
 * seal may wait for every server's report.
 */
@NullMarked
package io.oncefs.master.ratis.snapshot;

import org.jspecify.annotations.NullMarked;
