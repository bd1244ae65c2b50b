package io.oncefs.ops.sim.cluster;

import io.oncefs.protocol.FeatureLevel;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.rpc.MasterService;
import java.util.HashMap;
import java.util.Map;

/**
 * Makes servers look like those of version 0.1.0 to the others. They run today's code, but do not
 * report a feature level and do not recognize later requests.
 */
public final class SimVersions {
  private final Map<String, FeatureLevel> old = new HashMap<>();

  /** Gives the server at an address an old version, whose newest level this is. */
  public void installOld(String address, FeatureLevel newest) {
    old.put(address, newest);
  }

  /** Gives it the current version. Its process must not be running. */
  public void upgrade(String address) {
    old.remove(address);
  }

  /** Returns the newest level that the version installed at an address supports. */
  public FeatureLevel supportedAt(String address) {
    return old.getOrDefault(address, FeatureLevel.LATEST);
  }

  MasterRequest asSentBy(String address, MasterRequest request) {
    if (!old.containsKey(address)) {
      return request;
    }
    if (request instanceof MasterRequest.Heartbeat it) {
      return new MasterRequest.Heartbeat(
          it.cluster(),
          it.store(),
          it.generation(),
          it.capacityBytes(),
          it.freeBytes(),
          it.chunks(),
          it.sealedHere(),
          FeatureLevel.NOT_REPORTED);
    }
    if (request instanceof MasterRequest.RegisterServer it) {
      return new MasterRequest.RegisterServer(
          it.cluster(),
          it.store(),
          it.generation(),
          it.highestChunk(),
          it.address(),
          it.httpAddress(),
          it.rack(),
          it.startId(),
          FeatureLevel.NOT_REPORTED);
    }
    return request;
  }

  MasterService asServedAt(String address, MasterService service) {
    FeatureLevel newest = old.get(address);
    if (newest == null) {
      return service;
    }
    return (caller, request, answer) -> {
      if (newest.includes(introducedWith(request))) {
        service.handle(caller, request, reply -> answer.accept(withoutLevel(reply)));
      } else {
        answer.accept(
            new Failed(Failed.Code.INVALID, "the request is missing or newer than this process"));
      }
    };
  }

  private static FeatureLevel introducedWith(MasterRequest request) {
    if (request instanceof MasterRequest.Change change) {
      return change.level();
    }
    if (request instanceof MasterRequest.WhoAmI) {
      return FeatureLevel.V3;
    }
    return request instanceof MasterRequest.RaiseFeatureLevel ? FeatureLevel.V4 : FeatureLevel.V1;
  }

  private static MasterReply withoutLevel(MasterReply reply) {
    return reply instanceof MasterReply.Identity it
        ? new MasterReply.Identity(
            it.cluster(),
            it.nodeId(),
            it.leader(),
            it.room(),
            "0.1.0",
            it.term(),
            it.orphanedAt(),
            FeatureLevel.NOT_REPORTED)
        : reply;
  }
}
