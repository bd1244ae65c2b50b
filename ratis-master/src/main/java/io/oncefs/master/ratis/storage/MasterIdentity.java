package io.oncefs.master.ratis.storage;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.master.log.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the owner of a master directory, as stored in {@code meta.properties}.
 *
 * @param group the Raft group
 * @param storage a random id that distinguishes this directory from one formatted again with the
 *     same arguments
 * @param address host:port of its Raft port; null in directories of older versions
 * @param origin how this master becomes a voter
 */
public record MasterIdentity(
    ClusterId cluster,
    NodeId node,
    Id128 group,
    Id128 storage,
    @Nullable String address,
    Origin origin) {

  /** The way in which a master becomes a voter. */
  public enum Origin {
    /** The master is one of the cluster's initial masters. */
    FOUNDER,
    /** The master has no vote until the current voters admit it. */
    JOINER,
    /** The master was restored after the loss of a majority, and is the only voter at first. */
    SURVIVOR
  }
}
