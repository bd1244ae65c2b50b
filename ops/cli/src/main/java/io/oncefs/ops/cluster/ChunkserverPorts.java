package io.oncefs.ops.cluster;

import io.oncefs.common.HostPort;
import java.io.IOException;

/**
 * A chunkserver takes three ports in a row: gRPC, large reads, and its admin HTTP unless that is
 * set otherwise.
 */
public final class ChunkserverPorts {
  private static final int LARGE_READS = 1;
  private static final int HTTP = 2;
  public static final int COUNT = 3;

  private ChunkserverPorts() {}

  /** Of the chunkserver whose gRPC service is there. */
  public static String http(String grpc) {
    return HostPort.parse(grpc).requireRoomFor(COUNT).above(HTTP).toString();
  }

  /** The port for large reads of the chunkserver whose gRPC service has this one. */
  public static int largeReads(int grpc) {
    return grpc + LARGE_READS;
  }

  /** host:port for another chunkserver on loopback. */
  static String free(Ports ports) throws IOException {
    return "127.0.0.1:" + ports.freeRow(COUNT);
  }
}
