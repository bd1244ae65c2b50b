package io.oncefs.wire.client;

import io.oncefs.wire.Network;
import io.oncefs.wire.Unreachable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds a client's streams. Each is opened on first use, and again after it has ended.
 *
 * @param <K> the key of a stream
 * @param <E> the key of a connection, which several streams may share
 */
final class CallStreamPool<K, E, M, A, R> {
  private final Network network;
  private final ClientCodec<M, A, R> codec;
  private final EndpointPool<E> endpoints;
  private final Map<K, CallStream<M, A, R>> streams = new ConcurrentHashMap<>();
  private final Object openLock = new Object();

  CallStreamPool(Network network, ClientCodec<M, A, R> codec, int answerBytesMax) {
    this.network = network;
    this.codec = codec;
    this.endpoints = new EndpointPool<>(network, codec.serverRole(), answerBytesMax);
  }

  /**
   * Sends a call. If no stream can be opened, the call fails on the network's loop without being
   * sent.
   */
  void send(K key, E connection, String address, PendingCall<M, R> call) {
    CallStream<M, A, R> stream = streams.get(key);
    if (stream != null && stream.offer(call)) {
      return;
    }
    try {
      CallStream<M, A, R> opened = open(key, connection, address);
      if (!opened.offer(call)) {
        throw new Unreachable(String.valueOf(opened.endReason()));
      }
    } catch (Unreachable unreachable) {
      network.loop().execute(() -> call.fail(unreachable.failure(), unreachable.detail()));
    }
  }

  private CallStream<M, A, R> open(K key, E connection, String address) throws Unreachable {
    synchronized (openLock) {
      CallStream<M, A, R> current = streams.get(key);
      if (current != null && current.endReason() == null) {
        return current;
      }
      streams.values().removeIf(stream -> stream.endReason() != null);
      CallStream<M, A, R> opened =
          CallStream.open(codec, network, endpoints.get(connection, address), address);
      streams.put(key, opened);
      return opened;
    }
  }

  /** Closes every connection at once. Pending calls fail, and so do later ones. */
  void close() {
    synchronized (openLock) {
      streams.values().forEach(stream -> stream.close("this client is closed"));
      endpoints.close();
    }
  }
}
