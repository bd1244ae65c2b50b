package io.oncefs.common;

/**
 * Tells which stores are disks of one chunkserver. Each disk has its own gRPC port, and all have
 * the same host and the same admin HTTP address.
 */
public final class Chunkservers {
  private Chunkservers() {}

  /**
   * Returns a key that is equal for the disks of one chunkserver.
   *
   * @param httpAddress empty if the store has no admin HTTP
   */
  public static String of(String address, String httpAddress) {
    return httpAddress.isEmpty()
        ? address
        : address.substring(0, address.lastIndexOf(':') + 1) + httpAddress;
  }
}
