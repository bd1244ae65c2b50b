package io.oncefs.wire.server;

/**
 * The address at which a server listens.
 *
 * @param port 0 for any free port
 * @param configKey the configuration key of this address, for error messages
 */
public record BindAddress(String host, int port, String configKey) {
  @Override
  public String toString() {
    return host + ":" + port;
  }
}
