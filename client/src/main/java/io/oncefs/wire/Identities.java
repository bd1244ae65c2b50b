package io.oncefs.wire;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.Claim;
import io.oncefs.protocol.MasterReply.Identity;
import io.oncefs.wire.proto.ClaimProto;
import io.oncefs.wire.proto.IdentityReply;

/** What masters say of themselves, from and to messages. */
final class Identities {
  private Identities() {}

  static IdentityReply write(Identity identity) {
    IdentityReply.Builder message =
        IdentityReply.newBuilder()
            .setCluster(Values.write(identity.cluster().id()))
            .setNodeId(identity.nodeId())
            .setLeader(identity.leader())
            .setHasRoom(identity.room())
            .setVersion(identity.version());
    if (identity.term() >= 0) {
      message.setTerm(identity.term());
    }
    if (identity.orphanedAt() >= 0) {
      message.setOrphanedAt(identity.orphanedAt());
    }
    return message.build();
  }

  static Identity read(IdentityReply identity) {
    return new Identity(
        new ClusterId(
            Values.readId("identity.cluster", identity.hasCluster(), identity.getCluster())),
        nodeId(identity.getNodeId()),
        identity.getLeader(),
        identity.getHasRoom(),
        Bounds.text(Limits.NAME_BYTES_MAX, "version", identity.getVersion()),
        identity.hasTerm() ? Bounds.notNegative("identity.term", identity.getTerm()) : -1,
        identity.hasOrphanedAt()
            ? Bounds.notNegative("identity.orphaned_at", identity.getOrphanedAt())
            : -1);
  }

  static ClaimProto write(Claim claim) {
    return ClaimProto.newBuilder()
        .setCluster(Values.write(claim.cluster().id()))
        .setTerm(claim.term())
        .addAllOthers(claim.others())
        .build();
  }

  static Claim read(ClaimProto claim) {
    return new Claim(
        new ClusterId(Values.readId("claim.cluster", claim.hasCluster(), claim.getCluster())),
        Bounds.notNegative("claim.term", claim.getTerm()),
        Bounds.list(0, Limits.PAGE_MAX, "claim.others", claim.getOthersList(), Identities::nodeId));
  }

  private static String nodeId(String id) {
    return Bounds.text(Limits.NAME_BYTES_MAX, "node id", id);
  }
}
