package io.oncefs.ops.sim.cluster;

import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.rpc.MasterService;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/**
 * Makes servers look like those of the previous release to the others. They run today's code, but
 * report that release's feature level, and do not know a higher one.
 */
public final class SimVersions {
  private final Set<String> old = new HashSet<>();

  /** Gives the server at an address the previous release. */
  public void installPrevious(String address) {
    old.add(address);
  }

  /** Gives it the current version. Its process must not be running. */
  public void upgrade(String address) {
    old.remove(address);
  }

  /** Returns the newest level that the version installed at an address supports. */
  public FeatureLevel supportedAt(String address) {
    return old.contains(address) ? FeatureLevel.FLOOR : FeatureLevel.LATEST;
  }

  MasterRequest asSentBy(String address, MasterRequest request) {
    if (!old.contains(address)) {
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
          FeatureLevel.FLOOR.number());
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
          FeatureLevel.FLOOR.number());
    }
    return request;
  }

  MasterService asServedAt(String address, MasterService service) {
    if (!old.contains(address)) {
      return service;
    }
    return (caller, request, answer) -> {
      if (request instanceof MasterRequest.RaiseFeatureLevel raise
          && !FeatureLevel.FLOOR.includes(raise.level())) {
        answer.accept(
            new Failed(
                Failed.Code.INVALID,
                String.format(
                    Locale.ROOT,
                    "feature level %d is unknown; this version supports 1 to %d",
                    raise.level().number(),
                    FeatureLevel.FLOOR.number())));
      } else {
        service.handle(caller, request, reply -> answer.accept(withOldLevel(reply)));
      }
    };
  }

  private static MasterReply withOldLevel(MasterReply reply) {
    return reply instanceof MasterReply.Identity it
        ? new MasterReply.Identity(
            it.cluster(),
            it.nodeId(),
            it.leader(),
            it.room(),
            it.version(),
            it.term(),
            it.orphanedAt(),
            FeatureLevel.FLOOR.number(),
            it.rack())
        : reply;
  }
}
