package io.oncefs.master.ratis.workaround;

import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.server.DivisionInfo;

/** A node's role, without Ratis' lock, which a disk may hold up. */
public final class RoleReader {
  private RoleReader() {}

  /** Ratis throws if a leader is deposed while it is asked; then it has another role. */
  public static RoleInfoProto of(DivisionInfo info) {
    try {
      return info.getRoleInfoProto();
    } catch (IllegalStateException deposed) {
      return info.getRoleInfoProto();
    }
  }
}
