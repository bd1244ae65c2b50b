package io.oncefs.ops.cluster;

import io.oncefs.common.HostPort;
import java.io.IOException;

/** A chunkserver uses three consecutive ports: gRPC, bulk data and, by default, admin HTTP. */
public final class ChunkserverPorts {
  private static final int LARGE_READS = 1;
  private static final int HTTP = 2;
  public static final int COUNT = 3;

  private ChunkserverPorts() {}

  /** Returns the admin HTTP address for a chunkserver's gRPC address. */
  public static String http(String grpc) {
    return HostPort.parse(grpc).requireRoomFor(COUNT).above(HTTP).toString();
  }

  /** Returns the bulk port for a chunkserver's gRPC port. */
  public static int largeReads(int grpc) {
    return grpc + LARGE_READS;
  }

  /** Returns a free loopback address for a chunkserver, as host:port. */
  static String free(Ports ports) throws IOException {
    return "127.0.0.1:" + ports.freeRange(COUNT);
  }
}
