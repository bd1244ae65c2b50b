package io.oncefs.ops.gateway;

import io.oncefs.ops.gateway.stream.http.StreamHandler;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.s3.GatewaySettings;
import java.io.IOException;

/** Lets the command line start gateways. */
public final class GatewayProvider implements Gateway.Provider {
  @Override
  public Gateway start(GatewaySettings settings, String configuration, AdminGuard guard)
      throws IOException {
    return start(settings, configuration, guard, StreamHandler.LIVE_READERS_MAX);
  }

  static Gateway start(
      GatewaySettings settings, String configuration, AdminGuard guard, int liveReadersMax)
      throws IOException {
    RunningGateway gateway = new RunningGateway(settings, configuration);
    try {
      gateway.listen(guard, liveReadersMax);
      return gateway;
    } catch (IOException | RuntimeException failed) {
      gateway.close();
      throw failed;
    }
  }
}
