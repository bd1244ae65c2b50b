package io.oncefs.client.session.master;

import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.MasterCalls;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Refuses to use a cluster below {@link FeatureLevel#FLOOR}. Its masters would ignore parts of a
 * request, and report success. Until one master has reported a sufficient level, each call first
 * asks for it. Thread-safe.
 */
public final class FloorCheck implements MasterCalls {
  private final MasterCalls masters;
  private volatile boolean passed;

  public FloorCheck(MasterCalls masters) {
    this.masters = masters;
  }

  /** Checks again, because the addresses now lead to another cluster. */
  public void reset() {
    passed = false;
  }

  @Override
  public void call(
      String address,
      MasterRequest request,
      long timeoutNanos,
      CallListener<MasterReply> listener) {
    if (passed || request instanceof MasterRequest.Identify) {
      masters.call(address, request, timeoutNanos, listener);
    } else {
      new Call(address, request, timeoutNanos, listener).check();
    }
  }

  /** A call that waits for the check. If the check gets no answer, that is the call's outcome. */
  private final class Call {
    private final String address;
    private final MasterRequest request;
    private final long timeoutNanos;
    private final CallListener<MasterReply> listener;

    Call(
        String address,
        MasterRequest request,
        long timeoutNanos,
        CallListener<MasterReply> listener) {
      this.address = address;
      this.request = request;
      this.timeoutNanos = timeoutNanos;
      this.listener = listener;
    }

    void check() {
      askLevel(this::catchUp);
    }

    /** A follower may not have applied the raise yet. It has done so once it answers a read. */
    private void catchUp() {
      ask(
          new MasterRequest.Stat("/"),
          reply -> {
            if (reply instanceof MasterReply.Status) {
              askLevel(this::refuse);
            } else {
              listener.onReply(reply);
            }
          });
    }

    private void askLevel(Runnable onTooLow) {
      ask(new MasterRequest.WhoAmI(), reply -> onLevel(reply, onTooLow));
    }

    private void onLevel(MasterReply reply, Runnable onTooLow) {
      if (reply instanceof MasterReply.Caller caller) {
        if (caller.featureLevel() < FeatureLevel.FLOOR.number()) {
          onTooLow.run();
        } else {
          passed = true;
          masters.call(address, request, timeoutNanos, listener);
        }
      } else if (reply instanceof Failed failed && failed.isUnknownRequest()) {
        refuse();
      } else {
        listener.onReply(reply);
      }
    }

    private void refuse() {
      listener.onReply(
          new Failed(
              Failed.Code.UPGRADE_REQUIRED,
              String.format(
                  Locale.ROOT,
                  "the cluster at %s is below feature level %d, which this client needs; upgrade"
                      + " its servers, raise its level, or use a client of their version",
                  address,
                  FeatureLevel.FLOOR.number())));
    }

    private void ask(MasterRequest question, Consumer<MasterReply> onReply) {
      masters.call(address, question, timeoutNanos, CallListener.of(onReply, listener::onFailure));
    }
  }
}
