package io.oncefs.master.service;

import io.oncefs.common.Checks;
import io.oncefs.common.ClusterId;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.model.FileOptionRules;
import io.oncefs.protocol.file.FileOptions;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Configures a master node.
 *
 * @param addresses returns the host:port of a master's gRPC service, or null if it is unknown
 * @param defaults the complete default options of new files
 * @param leaseMillis how long a chunkserver may be silent before its open chunks are sealed
 * @param heartbeatMillis the expected interval between a chunkserver's heartbeats
 * @param rack empty if it has none
 */
public record NodeSettings(
    NodeId node,
    ClusterId cluster,
    Function<NodeId, @Nullable String> addresses,
    String version,
    FileOptions defaults,
    long leaseMillis,
    long heartbeatMillis,
    VoteTimeouts votes,
    MaintenanceSettings maintenance,
    int queuedChangesMax,
    String rack) {
  /** The room that the queue of the leader's log has for clients. */
  public static final int QUEUED_CHANGES_MAX = 3_072;

  public NodeSettings {
    String problem = FileOptionRules.problemWith(defaults);
    Checks.argument(problem == null, "%s", problem);
    Checks.argument(
        heartbeatMillis >= 1 && leaseMillis >= 4 * heartbeatMillis,
        "the lease (%s ms) must last at least 4 heartbeats (%s ms)",
        leaseMillis,
        heartbeatMillis);
  }

  /** Returns the address of another node, or null if it is unknown or is this node. */
  public @Nullable String addressOfOther(@Nullable NodeId other) {
    return other == null || other.equals(node) ? null : addresses.apply(other);
  }
}
