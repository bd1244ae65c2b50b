package io.oncefs.wire.server;

import io.oncefs.common.DescriptorBudget;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.ConnectionLimit;

/**
 * The connection limits of a gRPC port.
 *
 * @param clients beyond it, a client is refused with an explanation
 * @param all beyond it, any connection is closed unread; larger, to leave room for other servers
 */
public record GrpcLimits(ConnectionLimit clients, ConnectionLimit all) {
  /**
   * The limits that a budget allows.
   *
   * @param onRefusal runs for each refused connection
   */
  public static GrpcLimits of(DescriptorBudget budget, Clock clock, Runnable onRefusal) {
    return new GrpcLimits(
        new ConnectionLimit("client connections", budget.clientConnections(), clock, onRefusal),
        new ConnectionLimit("gRPC connections", budget.grpcConnections(), clock, onRefusal));
  }

  static GrpcLimits none(Clock clock) {
    return new GrpcLimits(ConnectionLimit.none(clock), ConnectionLimit.none(clock));
  }
}
