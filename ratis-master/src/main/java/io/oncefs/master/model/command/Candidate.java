package io.oncefs.master.model.command;

import io.oncefs.common.Generation;
import io.oncefs.common.StoreId;

/**
 * Names a chunkserver that the leader proposes for a replica.
 *
 * @param generation its registered generation as the leader knows it; the candidate is skipped if
 *     it has restarted by the time the command is applied
 */
public record Candidate(StoreId store, Generation generation) {}
