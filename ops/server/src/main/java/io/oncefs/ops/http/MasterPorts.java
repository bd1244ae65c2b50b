package io.oncefs.ops.http;

import io.oncefs.common.HostPort;
import java.util.List;

/**
 * A master uses three consecutive ports: gRPC, Raft and admin HTTP. One of its addresses therefore
 * determines the others.
 */
public final class MasterPorts {
  private static final int RAFT = 1;
  private static final int HTTP = 2;

  /** The number of consecutive ports of one master. */
  public static final int COUNT = 3;

  private MasterPorts() {}

  /** Returns the Raft address for a gRPC address. */
  public static String raft(String grpc) {
    return HostPort.parse(grpc).requireRoomFor(COUNT).above(RAFT).toString();
  }

  /** Returns the admin HTTP address for a gRPC address. */
  public static String http(String grpc) {
    return HostPort.parse(grpc).requireRoomFor(COUNT).above(HTTP).toString();
  }

  /** Returns the three addresses of the master with this gRPC address. */
  public static List<String> all(String grpc) {
    return List.of(grpc, raft(grpc), http(grpc));
  }

  /** Returns the admin HTTP address for a Raft address. */
  public static String httpOfRaft(String raft) {
    return shifted(raft, HTTP - RAFT);
  }

  /** Returns the gRPC address for a Raft address. */
  public static String grpcOfRaft(String raft) {
    return shifted(raft, -RAFT);
  }

  private static String shifted(String address, int by) {
    return HostPort.parse(address).above(by).toString();
  }
}
