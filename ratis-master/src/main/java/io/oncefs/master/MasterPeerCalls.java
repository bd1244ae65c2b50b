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
   * @param timeout how long one may take
   */
  MasterPeerCalls(ClusterId cluster, MasterCalls calls, Duration timeout) {
    this.cluster = cluster;
    this.calls = calls;
    this.timeoutNanos = timeout.toNanos();
  }

  @Override
  public void ask(
      NodeId node, String logAddress, Consumer<PeerStatus> answer, Consumer<Silence> silence) {
    calls.call(
        MasterConfig.masterOfLog(logAddress),
        new MasterRequest.Identify(),
        timeoutNanos,
        CallListener.of(
            reply -> {
              // One that replaced another has its address, and knows nothing of what that promised.
              if (reply instanceof MasterReply.Identity identity
                  && identity.term() >= 0
                  && identity.cluster().equals(cluster)
                  && identity.nodeId().equals(node.value())) {
                answer.accept(new PeerStatus(identity.term(), identity.orphanedAt()));
              } else {
                silence.accept(Silence.NO_ANSWER);
              }
            },
            (failure, detail) ->
                silence.accept(
                    failure == CallFailure.UNREACHABLE ? Silence.GONE : Silence.NO_ANSWER)));
  }
}
