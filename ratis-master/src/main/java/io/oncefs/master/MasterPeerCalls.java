package io.oncefs.master;

import io.oncefs.common.ClusterId;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.PeerCalls;
import io.oncefs.master.log.PeerStatus;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.MasterCalls;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Gets the {@link PeerStatus} of other masters, using the identity request that any client may
 * send.
 */
final class MasterPeerCalls implements PeerCalls {
  private final ClusterId cluster;
  private final MasterCalls calls;
  private final long timeoutNanos;

  /**
   * @param timeout the time limit of one call
   */
  MasterPeerCalls(ClusterId cluster, MasterCalls calls, Duration timeout) {
    this.cluster = cluster;
    this.calls = calls;
    this.timeoutNanos = timeout.toNanos();
  }

  @Override
  public void ask(
      NodeId node, String logAddress, Consumer<PeerStatus> onStatus, Consumer<Failure> onFailure) {
    calls.call(
        MasterConfig.masterOfLog(logAddress),
        new MasterRequest.Identify(),
        timeoutNanos,
        CallListener.of(
            reply -> {
              // A replacement master has the old one's address but not its votes, so check the id.
              if (reply instanceof MasterReply.Identity identity
                  && identity.term() >= 0
                  && identity.cluster().equals(cluster)
                  && identity.nodeId().equals(node.value())) {
                onStatus.accept(new PeerStatus(identity.term(), identity.orphanedAt()));
              } else {
                onFailure.accept(Failure.NO_ANSWER);
              }
            },
            (failure, detail) ->
                onFailure.accept(
                    failure == CallFailure.UNREACHABLE ? Failure.UNREACHABLE : Failure.NO_ANSWER)));
  }
}
