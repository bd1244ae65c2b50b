package io.oncefs.ops.http;

import io.oncefs.common.HostPort;

/**
 * A master takes three ports in a row: gRPC, raft, HTTP. Knowing one address of it is knowing all,
 * so nobody has to list them three times.
 */
public final class MasterPorts {
  private static final int RAFT = 1;
  private static final int HTTP = 2;

  /** How many ports in a row one master takes. */
  public static final int COUNT = 3;

  private MasterPorts() {}

  /** Of the master whose gRPC service is there. */
  public static String raft(String grpc) {
    return HostPort.parse(grpc).requireRoomFor(COUNT).above(RAFT).toString();
  }

  /** Of the master whose gRPC service is there. */
  public static String http(String grpc) {
    return HostPort.parse(grpc).requireRoomFor(COUNT).above(HTTP).toString();
  }

  /** Of the master whose log is there. */
  public static String httpOfRaft(String raft) {
    return shifted(raft, HTTP - RAFT);
  }

  /** Of the master whose log is there. */
  public static String grpcOfRaft(String raft) {
    return shifted(raft, -RAFT);
  }

  private static String shifted(String address, int by) {
    return HostPort.parse(address).above(by).toString();
  }
}
