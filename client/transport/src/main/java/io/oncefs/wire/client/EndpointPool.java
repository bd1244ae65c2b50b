package io.oncefs.wire.client;

import io.oncefs.protocol.CallContext;
import io.oncefs.wire.Endpoint;
import io.oncefs.wire.Network;
import io.oncefs.wire.Unreachable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds a client's endpoints by key, and creates each on first use.
 *
 * @param <K> the key, which must include the address
 */
final class EndpointPool<K> {
  /** Beyond this many endpoints, the idle ones are dropped whenever another is created. */
  private static final int CLEANUP_THRESHOLD = 1_000;

  private final Network network;
  private final CallContext.Role role;
  private final int answerBytesMax;
  private final Map<K, Endpoint> byKey = new ConcurrentHashMap<>();
  private boolean closed;

  EndpointPool(Network network, CallContext.Role role, int answerBytesMax) {
    this.role = role;
    this.network = network;
    this.answerBytesMax = answerBytesMax;
  }

  Endpoint get(K key, String address) throws Unreachable {
    Endpoint known = byKey.get(key);
    return known != null ? known : add(key, address);
  }

  private synchronized Endpoint add(K key, String address) throws Unreachable {
    if (closed) {
      throw new Unreachable("this client is closed");
    }
    if (byKey.size() >= CLEANUP_THRESHOLD) {
      byKey.values().removeIf(Endpoint::isIdle);
    }
    return byKey.computeIfAbsent(key, k -> new Endpoint(network, address, role, answerBytesMax));
  }

  /** Closes all connections. */
  synchronized void close() {
    closed = true;
    byKey.values().forEach(Endpoint::close);
  }
}
